// Pure functions that describe problems of the application stores, and of the partitions that wait for them.
#pragma once

#include <string>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit::facade {

// Returns the stores that have failed although their nodes are up and could own partitions. The pointers are
// valid as long as `state`.
std::vector<const StoreRecord*> failedStores(const ClusterState& state);
// Returns one line for each problem, with advice on how to fix it. The list is empty if there is none.
std::vector<std::string> storeProblems(const ClusterState& state);

}  // namespace clusterkit::facade
