#include "controller/primaries/ownership.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

void recount(CopyCounts& counts, std::span<const MemberId> before, std::span<const MemberId> after) {
  if (std::ranges::is_permutation(before, after)) return;
  for (const MemberId owner : after) ++counts[owner];
  for (const MemberId owner : before)
    if (--counts[owner] == 0) counts.erase(owner);
}

}  // namespace

void Ownership::count(const ClusterState& state) {
  const PartitionMap& map = *state.partitions;
  if (!map_ || map_->partitionCount() != map.partitionCount()) {
    *this = {};
    map_ = std::make_shared<const PartitionMap>(map.partitionCount());
    isQueued_.resize(map.partitionCount());
  }
  // A change of the in-sync owners raises the partition's epoch, so it is among these.
  for (const PartitionId partition : map.changedSince(*map_)) {
    recount(copies_, map_->ownersOf(partition), map.ownersOf(partition));
    enqueue(partition);
  }
  map_ = state.partitions;
  if (std::exchange(safe_, isSafe(state)) != isSafe(state))
    for (std::uint32_t p = 0; p < map.partitionCount(); ++p) enqueue(PartitionId(p));
}

void Ownership::examine(const ClusterState& state, std::span<const PlacementNode> candidates) {
  std::unordered_set<MemberId> serving;
  for (const PlacementNode& node : candidates)
    if (node.standing != NodeStanding::Absent) serving.insert(node.member);
  for (const auto& [member, owned] : copies_)
    if (queue_.size() < isQueued_.size() && serving.contains(member) != serving_.contains(member))
      for (const PartitionId partition : map_->ownedBy(member)) enqueue(partition);
  serving_ = std::move(serving);
  for (std::size_t left = kBatchSize; left > 0 && !queue_.empty(); --left) {
    const PartitionId partition = queue_.front();
    queue_.pop_front();
    isQueued_[partition.value] = false;
    countLacking(state, partition);
    if (isHeadless(state, partition))
      headless_.insert(partition.value);
    else
      headless_.erase(partition.value);
  }
}

void Ownership::enqueue(PartitionId partition) {
  if (!isQueued_[partition.value]) queue_.push_back(partition);
  isQueued_[partition.value] = true;
}

bool Ownership::isHeadless(const ClusterState& state, PartitionId partition) const {
  const auto canTakeOver = [&](MemberId owner) {
    return serving_.contains(owner) && state.holdsLiveCopy(owner, partition);
  };
  return !serving_.contains(map_->primaryOf(partition)) &&
         std::ranges::any_of(map_->ownersOf(partition), canTakeOver);
}

void Ownership::countLacking(const ClusterState& state, PartitionId partition) {
  if (const auto known = lackingOwners_.extract(partition.value)) recount(lacking_, known.mapped(), {});
  const CopiesRecord* record = state.copies.find(BigEndianKey(partition));
  if (record == nullptr || record->whole.empty()) return;
  Owners owners;
  for (const MemberId owner : map_->ownersOf(partition))
    if (std::ranges::count(record->whole, owner) == 0) owners.push_back(owner);
  recount(lacking_, {}, owners);
  if (!owners.empty()) lackingOwners_.emplace(partition.value, std::move(owners));
}

}  // namespace clusterkit
