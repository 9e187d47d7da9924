#include "controller/primaries/steady_nodes.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {

// A partition without any in-sync copy is not held against its owners, because they have nobody to copy from.
void SteadyNodes::countLacking(PartitionId partition, int sign) {
  const CopiesRecord* copies = copies_.find(BigEndianKey(partition));
  if (copies == nullptr || copies->whole.empty()) return;
  for (const MemberId owner : map_->ownersOf(partition))
    if (std::ranges::count(copies->whole, owner) == 0 && (lacking_[owner] += sign) == 0)
      lacking_.erase(owner);
}

void SteadyNodes::followCopies(const ClusterState& state) {
  std::vector<PartitionId> changed;
  if (map_ && map_->partitionCount() == state.partitions->partitionCount())
    changed = state.partitions->changedSince(*map_);
  // With handoff = immediate nobody reports a finished copy, so a node that gets a new copy starts counting
  // again.
  if (movesAtOnce(state))
    for (const PartitionId partition : changed)
      for (const MemberId owner : state.partitions->ownersOf(partition))
        if (!map_->owns(owner, partition)) spells_.erase(owner);
  const auto inMap = std::ssize(changed);
  using Entry = PersistentMap<CopiesRecord>::Entry;
  state.copies.forEachChangeSince(copies_, [&](const Entry* before, const Entry* after) {
    const PartitionId partition = (after != nullptr ? after : before)->value.partition;
    if (!std::binary_search(changed.begin(), changed.begin() + inMap, partition))
      changed.push_back(partition);
  });
  for (const PartitionId partition : changed) countLacking(partition, -1);
  map_ = state.partitions;
  copies_ = state.copies;
  for (const PartitionId partition : changed) countLacking(partition, 1);
}

void SteadyNodes::observe(const ClusterState& state, std::span<const PlacementNode> nodes,
                          MonotonicTime now) {
  followCopies(state);
  std::map<MemberId, Spell> next;
  for (const PlacementNode& placed : nodes) {
    const NodeRecord* node = state.findNode(placed.member);
    if (node == nullptr || !isPlaceable(node->status)) continue;
    if (placed.standing != NodeStanding::Available || lacking_.contains(placed.member)) continue;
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
