// `clusterkit wait`: for scripts that start nodes and go on when these serve.
#pragma once

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Arguments: the longest time, such as "2m"; none: 30s. Throws RequestRefused with the reason when the node is not ready
// by then.
void waitUntilReady(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
