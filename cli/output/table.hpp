// A table whose columns are as wide as their widest cell. Pure.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "cli/output/span.hpp"

namespace clusterkit::cli {

class Table {
 public:
  Table() = default;  // Creates a table without a heading.
  explicit Table(const std::vector<std::string>& heading);

  void add(Spans row) { rows_.push_back(std::move(row)); }
  bool empty() const { return rows_.size() == (hasHeading_ ? 1U : 0U); }
  // Returns one escaped line per row, with two spaces between columns and no trailing spaces.
  std::string text(const Terminal& terminal) const;

 private:
  std::vector<Spans> rows_;
  bool hasHeading_ = false;
};

}  // namespace clusterkit::cli
