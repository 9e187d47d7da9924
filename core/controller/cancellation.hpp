// Whether a cancelled rebalance stays cancelled, as far as the state tells. Pure.
#pragma once

#include "cluster/model/state.hpp"

namespace clusterkit {

LogIndex lastPinOf(const ClusterState& state);

// For whoever was not there when a rebalance was cancelled: is there something to do that the operator
// did not mean? Settings or pins have changed since it began. Or a node went away since, came and has
// nothing yet, or is drained by another plan than that one: then the leader before may have given the plan up
// itself.
bool hasChangedSince(const ClusterState& state, const FinishedRebalance& last);

}  // namespace clusterkit
