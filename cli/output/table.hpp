// A table whose columns are as wide as their widest cell. Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "cli/output/span.hpp"

namespace clusterkit::cli {

using RowSink = std::function<void(const Spans&)>;
// A RowSource passes the rows of a table to its argument. Each call passes the same rows in the same order.
using RowSource = std::function<void(const RowSink&)>;

Spans headingRow(const std::vector<std::string>& names);

// TableLayout formats rows one by one, after it has measured all of them.
class TableLayout {
 public:
  explicit TableLayout(const Terminal& terminal) : terminal_(terminal) {}

  void measure(std::span<const Span> row);
  // Returns an escaped line with its line end, two spaces between columns and no trailing spaces.
  std::string line(const Spans& row) const;

 private:
  std::size_t widthOf(const std::string& words) const;

  Terminal terminal_;
  std::vector<std::size_t> widths_;
};

class Table {
 public:
  Table() = default;  // Creates a table without a heading.
  explicit Table(const std::vector<std::string>& heading) : rows_{headingRow(heading)}, hasHeading_(true) {}

  void add(Spans row) { rows_.push_back(std::move(row)); }
  bool empty() const { return rows_.size() == (hasHeading_ ? 1U : 0U); }
  std::string text(const Terminal& terminal) const;  // Returns the lines of a TableLayout.

 private:
  std::vector<Spans> rows_;
  bool hasHeading_ = false;
};

}  // namespace clusterkit::cli
