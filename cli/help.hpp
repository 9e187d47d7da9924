// All help, made from the table of commands.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/output/printer.hpp"

namespace clusterkit::cli {

// If the words ask for help or the version, or lack the rest of a command's name: prints that, and gives the exit code.
// Throws UsageError for help on what is no command.
std::optional<int> printHelpFor(const std::vector<std::string>& words, Printer& out, Printer& error);

}  // namespace clusterkit::cli
