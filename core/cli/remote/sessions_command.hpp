// `clusterkit sessions` and `clusterkit session end`.
#pragma once

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

void sessions(const Session& session, const std::vector<std::string>& arguments);
void endSession(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
