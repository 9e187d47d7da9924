// A cluster without rebalance settings adopts those of the leader's configuration. These functions are pure.
#pragma once

#include <optional>

#include "cluster/model/rebalance_policy.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// Returns true if the cluster's feature level allows a rebalance policy, and the cluster has none yet.
bool lacksPolicy(const ClusterState& state);
// Returns the command that makes `own` the cluster's policy, with later options off. Returns nothing if
// the cluster has a policy, if older nodes would not understand the command, or if a running rebalance uses
// another handoff mode.
std::optional<SetRebalancePolicy> firstPolicy(const ClusterState& state, const RebalancePolicy& own);

}  // namespace clusterkit
