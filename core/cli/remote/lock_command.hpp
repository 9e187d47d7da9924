// `clusterkit lock`: runs a command while it holds a lock.
#pragma once

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

void lock(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
