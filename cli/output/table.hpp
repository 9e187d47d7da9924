// Rows of text under a heading, columns as wide as their widest cell. Pure.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "cli/output/span.hpp"

namespace clusterkit::cli {

class Table {
 public:
  Table() = default;  // without a heading
  explicit Table(const std::vector<std::string>& heading);

  void add(Spans row) { rows_.push_back(std::move(row)); }
  bool empty() const { return rows_.size() == (hasHeading_ ? 1U : 0U); }
  // One printable line per row, two spaces between columns, no blanks at the ends.
  std::string text(const Terminal& terminal) const;

 private:
  std::vector<Spans> rows_;
  bool hasHeading_ = false;
};

}  // namespace clusterkit::cli
