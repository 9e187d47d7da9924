// A regular expression of a client. It is compiled once, and any thread may match it.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace re2 {
class RE2;
}

namespace clusterkit {

class Pattern {
 public:
  static constexpr std::size_t kMaxBytes = 1024;

  enum class Case : bool { Exact, Any };
  // Throws std::invalid_argument with one line: it is malformed, or too large.
  explicit Pattern(std::string_view expression, Case letters = Case::Exact);

  bool foundIn(std::string_view text) const;
  // The first match, then each of its groups; empty without a match.
  std::vector<std::string> partsIn(std::string_view text) const;
  // At worst a match runs each of them for each byte of the text.
  std::size_t instructions() const;

 private:
  std::shared_ptr<const re2::RE2> compiled_;
};

}  // namespace clusterkit
