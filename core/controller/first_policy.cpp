#include "controller/first_policy.hpp"

namespace clusterkit {

bool lacksPolicy(const ClusterState& state) {
  return state.exists() && state.level >= SetRebalancePolicy::since && !state.rebalancePolicy;
}

std::optional<SetRebalancePolicy> firstPolicy(const ClusterState& state, const RebalancePolicy& own) {
  if (!lacksPolicy(state)) return std::nullopt;
  // A running rebalance began below feature level 1, perhaps under another leader. The handoff mode must not
  // change while it runs.
  if (state.rebalance && state.rebalance->handoff != own.handoff) return std::nullopt;
  SetRebalancePolicy first{own, {}, 0};
  // The cluster is older than this setting, so its operator has to opt in.
  first.policy.evenAfter = {};
  return first;
}

}  // namespace clusterkit
