// `clusterkit settings` and `clusterkit rebalance settings`: what belongs to the cluster and can be changed.
#pragma once

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Arguments: any number of NAME=VALUE to change; none: only shows them.
void changeClusterSettings(const Session& session, const std::vector<std::string>& arguments);
void changeRebalanceSettings(const Session& session, const std::vector<std::string>& arguments);

}  // namespace clusterkit::cli
