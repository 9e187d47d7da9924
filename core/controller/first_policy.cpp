#include "controller/first_policy.hpp"

namespace clusterkit {

bool lacksPolicy(const ClusterState& state) {
  return state.exists() && state.level >= SetRebalancePolicy::since && !state.rebalancePolicy;
}

std::optional<SetRebalancePolicy> firstPolicy(const ClusterState& state, const RebalancePolicy& own) {
  if (!lacksPolicy(state)) return std::nullopt;
  // Begun below feature level 1, perhaps by another leader. The handoff mode cannot change under it.
  if (state.rebalance && state.rebalance->handoff != own.handoff) return std::nullopt;
  SetRebalancePolicy first{own, {}, 0};
  first.policy.evenAfter = {};  // the cluster is older than this setting: its operator has to agree
  return first;
}

}  // namespace clusterkit
