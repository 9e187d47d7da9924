// All output of the CLI goes through a Printer.
#pragma once

#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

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
  // Works alike for a table that is too large for memory. It calls `rows` twice. Each row must have as many
  // cells as the heading, and at least one.
  void table(const std::vector<std::string>& heading, const RowSource& rows, const std::string& whenEmpty);
  void json(std::string_view text);        // Prints the text, and ends the line.
  void partOfJson(std::string_view text);  // Prints whole characters of a line that json() will end.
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
