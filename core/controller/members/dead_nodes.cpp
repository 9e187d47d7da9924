#include "controller/members/dead_nodes.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kMinObservedAbsence = std::chrono::hours(1);

bool isNeeded(const NodeRecord& node, const ClusterState& state, const ConsensusView& consensus) {
  const ConsensusMember* member = consensus.find(node.spec.member);
  if ((member != nullptr && member->vote == Vote::Voter) || isInvolved(state, node.spec.member)) return true;
  for (const auto& pin : state.pins)
    if (pin.value.node == node.spec.id) return true;
  // A removal would forget the data that was left behind on its server. Automatic promotion accepts losses.
  if (!usesHooks(state) || state.rebalancePolicy->noWholeOwner == NoWholeOwner::Promote) return false;
  for (const auto& entry : state.gatherings)
    if (std::ranges::count(entry.value.leftBehind, node.spec.member) > 0) return true;
  return false;
}

}  // namespace

// A drained node is not probed, but the consensus hears it for as long as it runs.
void DeadNodes::observe(const ClusterState& state, const ConsensusView& consensus, MonotonicTime now) {
  if (!firstTickAt_) firstTickAt_ = now;
  const auto before = std::exchange(missedSince_, {});
  for (const auto& entry : state.nodes) {
    if (isLive(entry.value->status)) continue;
    const MemberId id = entry.value->spec.member;
    const ConsensusMember* member = consensus.find(id);
    if (entry.value->status == NodeStatus::Left && member != nullptr && member->contact == Contact::Heard)
      continue;
    const auto known = before.find(id);
    missedSince_.emplace(id, known != before.end() ? known->second : now);
  }
}

// A removal is final, so each doubt keeps the node. An offline partition may wait for any former owner.
std::optional<RemoveNode> DeadNodes::nextRemoval(const ClusterState& state, const ConsensusView& consensus,
                                                 Now now) const {
  const Duration limit = state.rebalancePolicy ? state.rebalancePolicy->removeAfter : Duration();
  if (limit == Duration() || state.health.partitionsOffline > 0) return std::nullopt;
  for (const auto& [member, since] : missedSince_) {
    const NodeRecord* node = state.findNode(member);
    if (node == nullptr) continue;
    const Duration missed = now.steady - since;
    const bool isOverdueByOwnClock = missed >= limit;
    // The time before this leader's term counts only for a node that it has never seen. That time is measured
    // by wall clocks, which can jump, so the leader must also have missed the node itself for a while.
    const bool wasNeverSeen = since == firstTickAt_;
    const bool isOverdueByStamp =
        wasNeverSeen && missed >= kMinObservedAbsence && now.wall - node->absentSince >= limit;
    if ((isOverdueByOwnClock || isOverdueByStamp) && !isNeeded(*node, state, consensus))
      return RemoveNode{.member = member, .ifAbsentIn = node->incarnation};
  }
  return std::nullopt;
}

}  // namespace clusterkit
