#include "controller/first_policy.hpp"

#include "cluster/settings/policy_options.hpp"

namespace clusterkit {

bool lacksPolicy(const ClusterState& state) {
  return state.exists() && state.level >= SetRebalancePolicy::since && !state.rebalancePolicy;
}

std::optional<SetRebalancePolicy> firstPolicy(const ClusterState& state, const RebalancePolicy& own) {
  if (!lacksPolicy(state)) return std::nullopt;
  // A running rebalance began below feature level 1, perhaps under another leader. The handoff mode must not
  // change while it runs.
  if (state.rebalance && state.rebalance->handoff != own.handoff) return std::nullopt;
  // The cluster is older than the options of later levels, so its operator has to opt in.
  return SetRebalancePolicy{limitedToLevel(own, SetRebalancePolicy::since), {}, 0};
}

}  // namespace clusterkit
