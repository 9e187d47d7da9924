#include "cli/output/table.hpp"

#include <algorithm>

#include "cli/output/printable.hpp"

namespace clusterkit::cli {

Table::Table(const std::vector<std::string>& heading) : rows_(1), hasHeading_(true) {
  for (const std::string& name : heading) rows_.front().emplace_back(name, Tone::Strong);
}

std::string Table::text(const Terminal& terminal) const {
  const auto widthOf = terminal.present ? columnsOf : charactersIn;
  std::vector<std::size_t> widths;
  for (const Spans& row : rows_) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i)
      widths[i] = std::max(widths[i], widthOf(wordsOf(row[i], terminal)));
  }
  std::string out;
  for (const Spans& row : rows_) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      const std::string words = wordsOf(row[i], terminal);
      line += painted(words, row[i].tone, terminal);
      if (i + 1 < row.size()) line.append(widths[i] - widthOf(words) + 2, ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    out += line + "\n";
  }
  return out;
}

}  // namespace clusterkit::cli
