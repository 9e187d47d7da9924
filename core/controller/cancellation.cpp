#include "controller/cancellation.hpp"

#include <algorithm>

namespace clusterkit {

LogIndex lastPinOf(const ClusterState& state) {
  LogIndex last;
  for (const auto& entry : state.pins) last = std::max(last, entry.value.pinnedAt);
  return last;
}

bool hasChangedSince(const ClusterState& state, const FinishedRebalance& last) {
  const Rebalance& plan = last.rebalance;
  if (last.isOutdated) return true;
  if (state.facts->settingsVersion > plan.plan.value || lastPinOf(state) > plan.plan) return true;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    const MemberId member = node.spec.member;
    const bool wentAway = node.absentSince > last.finishedAt;
    const bool isNew = node.lastSeenAt > last.finishedAt && isPlaceable(node.status) &&
                       node.spec.weight > 0 && !state.partitions->ownsAny(member);
    const bool drained = node.drainRequested &&
                         !(plan.trigger == RebalanceTrigger::NodeLeave && plan.triggerNode == node.spec.id);
    const bool exits = node.leaving && isLive(node.status) && state.partitions->ownsAny(member);
    if (wentAway || isNew || drained || exits) return true;
  }
  for (const auto& entry : state.departed)
    if (entry.value.removedAt > plan.plan) return state.health.partitionsUnderReplicated > 0;
  return false;
}

}  // namespace clusterkit
