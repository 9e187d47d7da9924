// Pure functions that describe problems of the application stores, and of the partitions that wait for them.
#pragma once

#include <string>
#include <vector>

#include "cluster/model/state.hpp"
#include "facade/local_node.hpp"

namespace clusterkit::facade {

// Returns true if copy hooks move the cluster's data, and no application store reports for itself.
bool usesCopyHooks(const ClusterState& state);
// Returns true if the cluster has such hooks, and would accept `clusterkit adopt` now. That command then ends
// every wait for an in-sync owner. Unlike a promotion, it also finds data on servers that are not owners.
bool canAdoptServers(const ClusterState& state);

// Returns the stores that have failed although their nodes are up and could own partitions. The pointers are
// valid as long as `state`.
std::vector<const StoreRecord*> failedApplications(const ClusterState& state);
// Returns one line for each problem, with advice on how to fix it. The list is empty if there is none.
std::vector<std::string> applicationProblems(const ClusterState& state);
// Returns an empty string if the store beside `node` runs, and has the data of all partitions that the node
// owns or is about to get. Otherwise it returns the reason, which names no node and no address.
std::string whyApplicationIsNotInSync(const ClusterState& state, const NodeView& node);
// Returns the histories of the partitions that were rolled back in the 24 hours before `now`. The pointers
// are valid as long as `state`.
std::vector<const OwnerHistory*> recentRollbacks(const ClusterState& state, WallTime now);

}  // namespace clusterkit::facade
