#include "cluster/model/health.hpp"

#include <algorithm>
#include <unordered_set>

#include "cluster/model/state.hpp"

namespace clusterkit {

HealthStatus healthStatus(const ClusterHealth& health, const ClusterState& state) {
  // The state does not say who votes. If too many voters are down, healthSeenBy() reports the missing leader.
  std::uint32_t needed = health.totalNodes;
  if (state.level >= kReplacedNodesLevel && health.healthyNodes * 2 <= needed)
    for (const auto& entry : state.nodes)
      if (entry.value->status == NodeStatus::Down && !state.partitions->ownsAny(entry.value->spec.member))
        --needed;
  const bool fewHealthy = health.totalNodes > 0 && health.healthyNodes * 2 <= needed;
  if (health.partitionsOffline > 0 || fewHealthy) return HealthStatus::Critical;
  const bool whole = health.unhealthyNodeIds.empty() && health.partitionsUnderReplicated == 0;
  return whole ? HealthStatus::Healthy : HealthStatus::Degraded;
}

ClusterHealth healthOfNodes(const ClusterState& state) {
  ClusterHealth health;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    if (node.status == NodeStatus::Left) continue;
    ++health.totalNodes;
    if (node.status == NodeStatus::Suspect || node.status == NodeStatus::Down) {
      health.unhealthyNodeIds.push_back(node.spec.id);
    } else {
      ++health.healthyNodes;
    }
  }
  return health;
}

std::uint32_t* counterOf(ClusterHealth& health, const ClusterState& state, PartitionId partition) {
  const auto live = std::ranges::count_if(state.partitions->ownersOf(partition), [&](MemberId owner) {
    return state.holdsLiveCopy(owner, partition);
  });
  if (live == 0) return &health.partitionsOffline;
  const bool complete = static_cast<std::uint32_t>(live) >= healthyCopies(state);
  return complete ? nullptr : &health.partitionsUnderReplicated;
}

ClusterHealth computeHealth(const ClusterState& state) {
  ClusterHealth health = healthOfNodes(state);
  std::unordered_set<MemberId> serving;
  for (const auto& entry : state.nodes)
    if (state.canServe(entry.value->spec.member)) serving.insert(entry.value->spec.member);
  const PartitionMap& map = *state.partitions;
  auto record = state.copies.begin();
  for (std::uint32_t p = 0; p < map.partitionCount(); ++p) {
    const auto owners = map.ownersOf(PartitionId(p));
    const bool hasRecord = record && record->value.partition.value == p;
    // This is holdsLiveCopy() without its searches.
    const auto count = std::count_if(owners.begin(), owners.end(), [&](MemberId owner) {
      return serving.contains(owner) && (!hasRecord || std::ranges::count(record->value.whole, owner) > 0);
    });
    if (hasRecord) ++record;
    if (count == 0) {
      ++health.partitionsOffline;
    } else if (count < static_cast<std::ptrdiff_t>(healthyCopies(state))) {
      ++health.partitionsUnderReplicated;
    }
  }
  health.status = healthStatus(health, state);
  return health;
}

}  // namespace clusterkit
