// What is wrong with the applications' stores, and with the partitions that wait for them. Pure.
#pragma once

#include <string>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit::facade {

// The stores that do not work although their nodes live and could own partitions.
std::vector<const StoreRecord*> failedStores(const ClusterState& state);
// A line each, with what helps; empty: all is well.
std::vector<std::string> storeProblems(const ClusterState& state);

}  // namespace clusterkit::facade
