// The rows of `clusterkit --help`.
#pragma once

#include <string>
#include <vector>

#include "cli/table/command.hpp"

namespace clusterkit::cli {

// An OverviewRow describes adjacent commands that have the same first word.
struct OverviewRow {
  std::string word, summary;
  std::vector<std::string> subcommands;
};

// Returns the rows in the order of the group's commands. The function is pure.
std::vector<OverviewRow> overviewOf(const CommandGroup& group);

}  // namespace clusterkit::cli
