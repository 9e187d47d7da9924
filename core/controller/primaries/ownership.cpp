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

// An outgoing owner is still listed as in sync, but has just been replaced or has restarted. With
// handoff = acknowledged, an owner may never have reported its copy.
bool isKnownInSync(const ClusterState& state, MemberId owner, PartitionId partition) {
  if (!state.holdsLiveCopy(owner, partition)) return false;
  if (isSafe(state)) return !state.copiesOf(partition).hasOutgoing();
  const OwnerChange* unproven = state.unproven.find(BigEndianKey(partition));
  return movesAtOnce(state) || unproven == nullptr || std::ranges::count(unproven->owners, owner) == 0;
}

}  // namespace

void Ownership::count(const ClusterState& state) {
  const PartitionMap& map = *state.partitions;
  if (!map_ || map_->partitionCount() != map.partitionCount()) {
    *this = {};
    map_ = std::make_shared<const PartitionMap>(map.partitionCount());
    isQueued_.resize(map.partitionCount());
  }
  for (const PartitionId partition : map.changedSince(*map_)) {
    recount(copies_, map_->ownersOf(partition), map.ownersOf(partition));
    enqueue(partition);
  }
  map_ = state.partitions;
  const auto enqueueChanged = [this](const auto* before, const auto* after) {
    enqueue((after != nullptr ? after : before)->value.partition);
  };
  state.copies.forEachChangeSince(std::exchange(records_, state.copies), enqueueChanged);
  state.pins.forEachChangeSince(std::exchange(pins_, state.pins), enqueueChanged);
  state.unproven.forEachChangeSince(std::exchange(unproven_, state.unproven), enqueueChanged);
  if (std::exchange(safe_, isSafe(state)) != isSafe(state))
    for (std::uint32_t p = 0; p < map.partitionCount(); ++p) enqueue(PartitionId(p));
}

Ownership::Roles Ownership::rolesOf(std::span<const PlacementNode> candidates) {
  const bool anyLacks = std::ranges::any_of(candidates, [](const PlacementNode& node) {
    return node.standing != NodeStanding::Absent && node.lacksService;
  });
  Roles roles;
  for (const PlacementNode& node : candidates) {
    if (node.standing == NodeStanding::Absent) continue;
    Role& role = roles[node.member] = node.lacksService ? Role::LacksService : Role::Candidate;
    if (node.lacksService || !anyLacks || node.weight == 0) continue;
    if (node.standing == NodeStanding::Available) role = Role::Preferred;
    if (node.heldBack) role = Role::HeldBack;
  }
  return roles;
}

Ownership::Role Ownership::roleIn(const Roles& roles, MemberId member) {
  const auto found = roles.find(member);
  return found != roles.end() ? found->second : Role::None;
}

void Ownership::examine(const ClusterState& state, std::span<const PlacementNode> candidates) {
  Roles roles = rolesOf(candidates);
  for (const auto& [member, owned] : copies_)
    if (queue_.size() < isQueued_.size() && roleIn(roles, member) != roleIn(roles_, member))
      for (const PartitionId partition : map_->ownedBy(member)) enqueue(partition);
  roles_ = std::move(roles);
  for (std::size_t left = kBatchSize; left > 0 && !queue_.empty(); --left) {
    const PartitionId partition = queue_.front();
    queue_.pop_front();
    isQueued_[partition.value] = false;
    countLacking(state, partition);
    if (successorAmong(state, partition, map_->ownersOf(partition)))
      headless_.insert(partition.value);
    else
      headless_.erase(partition.value);
  }
}

void Ownership::enqueue(PartitionId partition) {
  if (!isQueued_[partition.value]) queue_.push_back(partition);
  isQueued_[partition.value] = true;
}

MemberId Ownership::successorAmong(const ClusterState& state, PartitionId partition,
                                   std::span<const MemberId> owners) const {
  const MemberId primary = state.partitions->primaryOf(partition);
  const Role role = roleIn(roles_, primary);
  if (role != Role::None && role != Role::LacksService) return {};
  const PrimaryPin* pin = state.findPin(partition);
  if (role == Role::LacksService && pin != nullptr && pin->node == state.nodeIdOf(primary)) return {};
  for (const Role wanted : {Role::Preferred, Role::HeldBack})
    for (const MemberId owner : owners)
      if (roleIn(roles_, owner) == wanted && isKnownInSync(state, owner, partition)) return owner;
  if (role == Role::LacksService) return {};
  for (const MemberId owner : owners)
    if (roleIn(roles_, owner) != Role::None && state.holdsLiveCopy(owner, partition)) return owner;
  return {};
}

void Ownership::countLacking(const ClusterState& state, PartitionId partition) {
  if (const auto known = lackingOwners_.extract(partition.value)) recount(lacking_, known.mapped(), {});
  const CopiesRecord* record = state.copies.find(BigEndianKey(partition));
  if (record == nullptr || record->whole.empty()) return;
  Owners owners;
  for (const MemberId owner : assignedOwners(state, partition))
    if (std::ranges::count(record->whole, owner) == 0) owners.push_back(owner);
  recount(lacking_, {}, owners);
  if (!owners.empty()) lackingOwners_.emplace(partition.value, std::move(owners));
}

}  // namespace clusterkit
