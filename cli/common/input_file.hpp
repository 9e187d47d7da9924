// Reads a command's input file; "-" means standard input.
#pragma once

#include <functional>
#include <iosfwd>
#include <string>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Calls `read` with the open input. At a terminal, it first says how to end the input. Opening and reading
// throw std::system_error with the name and the system's reason.
void withInput(const Session& session, const std::string& path,
               const std::function<void(std::istream&)>& read);
// Returns the whole content, and works like withInput() otherwise.
std::string readInput(const Session& session, const std::string& path);
std::string nameOfInput(const std::string& path);  // Returns the name to use in messages.

}  // namespace clusterkit::cli
