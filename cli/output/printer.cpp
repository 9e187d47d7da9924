#include "cli/output/printer.hpp"

#include <unistd.h>

#include <iostream>

#include "cli/output/printable.hpp"

namespace clusterkit::cli {

void Printer::spans(const Spans& line) {
  std::string text;
  for (const Span& span : line) text += painted(wordsOf(span, terminal_), span.tone, terminal_);
  stream_ << text + "\n";
}

void Printer::table(const Table& table, const std::string& whenEmpty) {
  if (terminal_.present && table.empty() && !whenEmpty.empty())
    line(whenEmpty);
  else
    stream_ << table.text(terminal_);
}

void Printer::table(const std::vector<std::string>& heading, const RowSource& rows,
                    const std::string& whenEmpty) {
  TableLayout layout(terminal_);
  bool hasRows = false;
  rows([&](const Spans& row) {
    layout.measure(
        std::span(row).first(row.size() - 1));  // The last column is never padded, and may be huge.
    hasRows = true;
  });
  if (!hasRows) return table(Table(heading), whenEmpty);
  const Spans first = headingRow(heading);
  layout.measure(first);
  stream_ << layout.line(first);
  rows([&](const Spans& row) { stream_ << layout.line(row); });
}

void Printer::json(std::string_view text) { stream_ << printableJson(text) + "\n"; }

void Printer::partOfJson(std::string_view text) { stream_ << printableJson(text); }

void Printer::flush() { stream_.flush(); }

Printer standardError() { return Printer(std::cerr, terminalAt(STDERR_FILENO)); }

void say(const std::string& text, Tone tone) { standardError().spans({{"clusterkit:", tone}, " ", text}); }

}  // namespace clusterkit::cli
