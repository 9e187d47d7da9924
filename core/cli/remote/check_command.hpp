// `clusterkit check`: is all well, and what should I do? Asks every node, and prints what they tell as one screen.
#pragma once

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Ends with exit code 0: all is well, 1: something is to be done, 2: the node could not be asked.
void check(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
