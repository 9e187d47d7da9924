#include "cli/output/table.hpp"

#include <algorithm>

#include "cli/output/printable.hpp"

namespace clusterkit::cli {

Spans headingRow(const std::vector<std::string>& names) {
  Spans row;
  for (const std::string& name : names) row.emplace_back(name, Tone::Strong);
  return row;
}

std::size_t TableLayout::widthOf(const std::string& words) const {
  return terminal_.present ? columnsOf(words) : charactersIn(words);
}

void TableLayout::measure(std::span<const Span> row) {
  widths_.resize(std::max(widths_.size(), row.size()));
  for (std::size_t i = 0; i < row.size(); ++i)
    widths_[i] = std::max(widths_[i], widthOf(wordsOf(row[i], terminal_)));
}

std::string TableLayout::line(const Spans& row) const {
  std::string line;
  for (std::size_t i = 0; i < row.size(); ++i) {
    const std::string words = wordsOf(row[i], terminal_);
    line += painted(words, row[i].tone, terminal_);
    if (i + 1 < row.size()) line.append(widths_[i] - widthOf(words) + 2, ' ');
  }
  line.erase(line.find_last_not_of(' ') + 1);
  line += '\n';
  return line;
}

std::string Table::text(const Terminal& terminal) const {
  TableLayout layout(terminal);
  for (const Spans& row : rows_) layout.measure(row);
  std::string out;
  for (const Spans& row : rows_) out += layout.line(row);
  return out;
}

}  // namespace clusterkit::cli
