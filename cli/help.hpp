// Generates all help texts from the table of commands.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/output/printer.hpp"

namespace clusterkit::cli {

// If the words ask for help or the version, or are only the start of a command's name, prints the text and
// returns the exit code. Otherwise returns nothing. Throws UsageError for help on an unknown command.
std::optional<int> printHelpFor(const std::vector<std::string>& words, Printer& out, Printer& error);

}  // namespace clusterkit::cli
