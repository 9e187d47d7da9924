// `clusterkit login` and `clusterkit logout`: the token for a node, typed once.
#pragma once

#include <string>
#include <vector>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Reads the token from the input, without an echo when that is a terminal, asks the node who has it, and keeps it.
void login(const Session& session, const std::vector<std::string>& arguments);
void logout(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
