// All that the command prints goes through here, and comes out as text: only the printer itself writes line ends and colors.
#pragma once

#include <iosfwd>
#include <string>
#include <string_view>

#include "cli/output/span.hpp"
#include "cli/output/table.hpp"

namespace clusterkit::cli {

// All throw what the stream throws.
class Printer {
 public:
  explicit Printer(std::ostream& stream, Terminal terminal = {}) : stream_(stream), terminal_(terminal) {}

  const Terminal& terminal() const { return terminal_; }

  void line(const Span& text = {}) { spans({text}); }
  void spans(const Spans& line);
  // A terminal gets `whenEmpty` in place of a heading without rows.
  void table(const Table& table, const std::string& whenEmpty = {});
  void json(std::string_view text);  // one line
  void flush();

  // For bytes that must arrive as they are.
  std::ostream& exact() { return stream_; }

 private:
  std::ostream& stream_;
  const Terminal terminal_;
};

Printer standardError();
// "clusterkit: TEXT" on standard error. [any]
void say(const std::string& text, Tone tone = Tone::Warning);

}  // namespace clusterkit::cli
