#include "simulation/invariants/held_nodes.hpp"

#include "controller/liveness/flap_damping.hpp"

namespace clusterkit::sim {
namespace {

// The leader decides before the entries that precede the node's return are applied, and sees the entries of
// one batch as one change.
constexpr std::uint32_t kUncountedFailures = 2;

bool isOfflineForMerge(const ClusterState& state, PartitionId partition) {
  const GatheringRecord* record = state.gatherings.find(BigEndianKey(partition));
  return record != nullptr && record->phase == GatheringRecord::Phase::Merging &&
         state.copiesOf(partition).whole().empty();
}

}  // namespace

void HeldNodesCopyNothing::state(const ClusterState& state, ClusterObserver::Events events,
                                 Verdict& verdict) {
  for (const auto& event : events) {
    if (event->seq < nextEvent_) continue;  // another member was first
    nextEvent_ = EventSeq(event->seq.value + 1);
    take(state, *event, verdict);
  }
}

void HeldNodesCopyNothing::take(const ClusterState& state, const ClusterEvent& event, Verdict& verdict) {
  if (std::holds_alternative<LeaderChange>(event.body)) failures_.clear();
  if (const auto* leave = std::get_if<NodeLeave>(&event.body)) {
    away_.insert(leave->node->spec.member);
    if (leave->reason == LeaveReason::HealthCheckFailure) ++failures_[leave->node->spec.member];
  }
  if (const auto* rejoin = std::get_if<NodeRejoin>(&event.body)) {
    const NodeSpec& node = rejoin->node->spec;
    if (away_.erase(node.member) == 0) ++failures_[node.member];
    if (failures_[node.member] <= FlapDampingOptions().tolerated + kUncountedFailures) return;
    flapping_ = node.id;
    returnedAt_ = event.index;
  }
  const auto* change = std::get_if<PartitionChange>(&event.body);
  if (change != nullptr && event.index == returnedAt_ && change->copyToNode == flapping_ &&
      !isOfflineForMerge(state, change->partition))
    verdict.broken("HeldNodesCopyNothing", flapping_ + " is flapping, and its return at index " +
                                               text(event.index.value) + " orders a copy");
}

}  // namespace clusterkit::sim
