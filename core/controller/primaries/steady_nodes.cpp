#include "controller/primaries/steady_nodes.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace clusterkit {
namespace {

// A partition without any in-sync copy is not held against its owners, because they have nobody to copy from.
std::set<MemberId> ownersThatLackData(const ClusterState& state) {
  std::set<MemberId> lacking;
  for (const auto& entry : state.copies) {
    const CopiesRecord& copies = entry.value;
    if (copies.whole.empty()) continue;
    for (const MemberId owner : state.partitions->ownersOf(copies.partition))
      if (std::ranges::count(copies.whole, owner) == 0) lacking.insert(owner);
  }
  return lacking;
}

std::set<MemberId> newOwners(const PartitionMap& before, const PartitionMap& after) {
  std::set<MemberId> found;
  for (std::uint32_t p = 0; p < std::min(before.partitionCount(), after.partitionCount()); ++p)
    for (const MemberId owner : after.ownersOf(PartitionId(p)))
      if (!before.owns(owner, PartitionId(p))) found.insert(owner);
  return found;
}

}  // namespace

void SteadyNodes::observe(const ClusterState& state, std::span<const PlacementNode> nodes,
                          MonotonicTime now) {
  const std::set<MemberId> lacking = ownersThatLackData(state);
  // With handoff = immediate nobody reports a finished copy, so a node that gets a new copy starts counting
  // again.
  if (const auto before = std::exchange(map_, state.partitions);
      before && before != map_ && movesAtOnce(state))
    for (const MemberId copier : newOwners(*before, *map_)) spells_.erase(copier);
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
