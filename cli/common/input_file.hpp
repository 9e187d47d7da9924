// A file that a command reads whole; "-" is standard input.
#pragma once

#include <string>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Says how to end the input when that is a terminal. Throws std::system_error with the name and the system's reason.
std::string readInput(const Session& session, const std::string& path);
std::string nameOfInput(const std::string& path);  // for messages

}  // namespace clusterkit::cli
