// Reads a command's input file; "-" means standard input.
#pragma once

#include <string>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Returns the whole content. At a terminal, it first says how to end the input. Throws std::system_error with
// the name and the system's reason.
std::string readInput(const Session& session, const std::string& path);
std::string nameOfInput(const std::string& path);  // Returns the name to use in messages.

}  // namespace clusterkit::cli
