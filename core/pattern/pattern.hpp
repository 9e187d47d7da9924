// A regular expression that a client has sent.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace re2 {
class RE2;
}

namespace clusterkit {

// Pattern is a compiled RE2 expression, which matches in linear time. It is immutable and cheap to copy, and
// any thread may use it.
class Pattern {
 public:
  // The maximum length of an expression.
  static constexpr std::size_t kMaxBytes = 1024;

  enum class Case : bool { Exact, Any };
  // Throws std::invalid_argument with a message of one line if the expression is malformed or too large.
  explicit Pattern(std::string_view expression, Case letters = Case::Exact);

  // Returns whether the expression matches any part of the text.
  bool foundIn(std::string_view text) const;
  // Returns the first match, followed by each of its groups. The result is empty without a match.
  std::vector<std::string> partsIn(std::string_view text) const;
  // Returns the size of the compiled program. At worst, a match runs each instruction for each byte of the
  // text.
  std::size_t instructions() const;

 private:
  std::shared_ptr<const re2::RE2> compiled_;
};

}  // namespace clusterkit
