#include "controller/primaries/steady_nodes.hpp"

#include <utility>

namespace clusterkit {

// With handoff = immediate nobody reports a finished copy, so a node that gets a new copy starts counting
// again.
void SteadyNodes::followCopies(const ClusterState& state) {
  const auto before = std::exchange(map_, state.partitions);
  if (!movesAtOnce(state) || state.tracksCopies || !before ||
      before->partitionCount() != map_->partitionCount())
    return;
  for (const PartitionId partition : map_->changedSince(*before))
    for (const MemberId owner : map_->ownersOf(partition))
      if (!before->owns(owner, partition)) spells_.erase(owner);
}

void SteadyNodes::observe(const ClusterState& state, std::span<const PlacementNode> nodes,
                          const CopyCounts& lacking, MonotonicTime now) {
  followCopies(state);
  std::map<MemberId, Spell> next;
  for (const PlacementNode& placed : nodes) {
    const NodeRecord* node = state.findNode(placed.member);
    if (node == nullptr || !isPlaceable(node->status)) continue;
    if (placed.standing != NodeStanding::Available || lacking.contains(placed.member)) continue;
    const auto known = spells_.find(placed.member);
    const bool goesOn = known != spells_.end() && known->second.incarnation == node->incarnation;
    next.emplace(placed.member, goesOn ? known->second : Spell{node->incarnation, now});
  }
  spells_ = std::move(next);
}

std::optional<MonotonicTime> SteadyNodes::since(MemberId member) const {
  const auto found = spells_.find(member);
  return found != spells_.end() ? std::optional(found->second.since) : std::nullopt;
}

}  // namespace clusterkit
