// All output of the CLI goes through a Printer.
#pragma once

#include <iosfwd>
#include <string>
#include <string_view>

#include "cli/output/span.hpp"
#include "cli/output/table.hpp"

namespace clusterkit::cli {

// Printer escapes the text that it is given, so only the printer itself writes line ends and colors. Its
// functions pass on the stream's exceptions. The stream must outlive it.
class Printer {
 public:
  explicit Printer(std::ostream& stream, Terminal terminal = {}) : stream_(stream), terminal_(terminal) {}

  const Terminal& terminal() const { return terminal_; }

  void line(const Span& text = {}) { spans({text}); }
  void spans(const Spans& line);
  // Prints the table. For a table without rows, a terminal gets `whenEmpty` instead, if that is not empty.
  void table(const Table& table, const std::string& whenEmpty = {});
  void json(std::string_view text);  // Prints the text as one line.
  void flush();

  // Returns the stream, for bytes that must not be escaped.
  std::ostream& exact() { return stream_; }

 private:
  std::ostream& stream_;
  const Terminal terminal_;
};

Printer standardError();
// Prints "clusterkit: TEXT" on standard error. [any]
void say(const std::string& text, Tone tone = Tone::Warning);

}  // namespace clusterkit::cli
