// The cluster's first settings of rebalancing are those of the leader's configuration file. Pure.
#pragma once

#include <optional>

#include "cluster/model/rebalance_policy.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// Whether the cluster may have a policy and has none yet.
bool lacksPolicy(const ClusterState& state);
// The command that is due; none: there is a policy, or older nodes would not understand it, or a rebalance has to end
// first.
std::optional<SetRebalancePolicy> firstPolicy(const ClusterState& state, const RebalancePolicy& own);

}  // namespace clusterkit
