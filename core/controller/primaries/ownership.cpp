#include "controller/primaries/ownership.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {

void Ownership::count(const ClusterState& state) {
  const PartitionMap& map = *state.partitions;
  if (!map_ || map_->partitionCount() != map.partitionCount()) {
    *this = {};
    map_ = std::make_shared<const PartitionMap>(map.partitionCount());
  }
  changed_ = map.changedSince(*map_);
  for (const PartitionId partition : changed_) {
    const auto before = map_->ownersOf(partition), after = map.ownersOf(partition);
    if (std::ranges::is_permutation(before, after)) continue;
    for (const MemberId owner : after) ++copies_[owner];
    for (const MemberId owner : before)
      if (--copies_[owner] == 0) copies_.erase(owner);
  }
  map_ = state.partitions;
}

void Ownership::findHeadless(const ClusterState& state, std::span<const PlacementNode> heirs) {
  std::unordered_set<std::uint64_t> serving;
  for (const PlacementNode& node : heirs)
    if (node.standing != NodeStanding::Absent) serving.insert(node.member.value);
  const bool sameMode = std::exchange(safe_, isSafe(state)) == isSafe(state);
  if (sameMode && serving == serving_) {
    // A change of the in-sync owners raises the partition's epoch, so it is among these.
    for (const PartitionId partition : changed_) examine(state, partition);
    return;
  }
  serving_ = std::move(serving);
  for (std::uint32_t p = 0; p < map_->partitionCount(); ++p) examine(state, PartitionId(p));
}

void Ownership::examine(const ClusterState& state, PartitionId partition) {
  const auto owners = map_->ownersOf(partition);
  const auto canTakeOver = [&](MemberId owner) {
    return serving_.contains(owner.value) && state.holdsLiveCopy(owner, partition);
  };
  if (!owners.empty() && !serving_.contains(owners.front().value) && std::ranges::any_of(owners, canTakeOver))
    headless_.insert(headless_.end(), partition);
  else
    headless_.erase(partition);
}

}  // namespace clusterkit
