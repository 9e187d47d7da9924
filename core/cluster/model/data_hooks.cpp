#include "cluster/model/data_hooks.hpp"

#include <algorithm>

#include "cluster/model/state.hpp"
#include "cluster/model/upgraded_cluster.hpp"

namespace clusterkit {
namespace {

bool isAmong(const Owners& members, MemberId member) { return std::ranges::count(members, member) > 0; }

bool involves(const ClusterState& state, const CopiesRecord& record, MemberId member) {
  if (isAmong(record.assigned, member) || isAmong(record.unconfirmed, member) ||
      std::ranges::count(record.copying, member, &FillingOwner::member) > 0)
    return true;
  const Handoff* move = state.findHandoff(record.partition);
  return move != nullptr && isAmong(move->target, member);
}

}  // namespace

bool recordsHooks(const ClusterState& state) {
  return state.level >= kDataHookLevel && state.rebalancePolicy && !isSafe(state);
}

bool takesFurtherMoves(const ClusterState& state) {
  return state.tracksCopies && state.rebalance && state.rebalance->phase == RebalancePhase::Running &&
         state.pendingMoves.empty();
}

bool ownerWorks(const ClusterState& state, MemberId member) {
  const NodeRecord* node = state.findNode(member);
  return node != nullptr &&
         (node->condition == OwnerCondition::Works || node->condition == OwnerCondition::HeldBack);
}

bool lacksApplication(const ClusterState& state, const NodeRecord& node) {
  if (state.tracksCopies && node.dataHooks.empty()) return true;
  if (!recordsHooks(state) || !movesAtOnce(state) || followed(state).empty() ||
      node.application != ApplicationStatus::None)
    return false;
  // Nodes of an upgraded cluster may always have served without registering the service.
  if (wasUpgraded(state) && std::ranges::none_of(node.dataHooks, &HookRecord::hasCallbacks)) return false;
  for (const auto& entry : state.nodes)
    if (entry.value->application != ApplicationStatus::None && entry.value->status != NodeStatus::Left)
      return true;
  return false;
}

bool keepsCopies(const ClusterState& state, const NodeRecord& node) {
  return !state.tracksCopies && !node.dataHooks.empty() && !wasUpgraded(state);
}

Owners assignedOwners(const ClusterState& state, PartitionId partition) {
  const auto listed = state.partitions->ownersOf(partition);
  const CopiesRecord* record = state.tracksCopies ? state.copies.find(BigEndianKey(partition)) : nullptr;
  if (record == nullptr) return {listed.begin(), listed.end()};
  if (const Handoff* move = state.findHandoff(partition)) return move->target;
  Owners owners = record->assigned;
  std::stable_partition(owners.begin(), owners.end(),
                        [&listed](MemberId owner) { return owner == listed.front(); });
  return owners;
}

Owners returningOwners(const ClusterState& state, PartitionId partition) {
  const CopiesRecord* record = state.tracksCopies ? state.copies.find(BigEndianKey(partition)) : nullptr;
  if (record == nullptr) return {};
  Owners owners = record->assigned;
  for (const MemberId source : record->unconfirmed)
    if (!isAmong(owners, source)) owners.push_back(source);
  std::erase_if(owners, [&](MemberId owner) { return state.partitions->owns(owner, partition); });
  return owners;
}

Owners unlistedOwners(const ClusterState& state, PartitionId partition) {
  Owners owners = returningOwners(state, partition);
  if (const Handoff* move = state.tracksCopies ? state.findHandoff(partition) : nullptr)
    for (const MemberId owner : move->target)
      if (!isAmong(owners, owner) && !state.partitions->owns(owner, partition)) owners.push_back(owner);
  return owners;
}

bool needsData(const ClusterState& state, MemberId member, PartitionId partition) {
  return state.partitions->owns(member, partition) || isAmong(unlistedOwners(state, partition), member);
}

LogIndex orderTo(const CopiesRecord& record, MemberId member) {
  for (const auto* orders : {&record.copying, &record.filling})
    if (const auto own = std::ranges::find(*orders, member, &FillingOwner::member); own != orders->end())
      return own->order;
  return {};
}

bool lacksDataHook(const NodeRecord& node) {
  return node.condition != OwnerCondition::Untracked && node.dataHooks.empty();
}

std::vector<PartitionId> partitionsInvolving(const ClusterState& state, MemberId member) {
  std::vector<PartitionId> partitions = state.partitions->ownedBy(member);
  if (!state.tracksCopies) return partitions;
  for (const auto& entry : state.copies)
    if (involves(state, entry.value, member) && !state.partitions->owns(member, entry.value.partition))
      partitions.push_back(entry.value.partition);
  std::ranges::sort(partitions);
  return partitions;
}

bool isInvolved(const ClusterState& state, MemberId member) {
  if (state.partitions->ownsAny(member)) return true;
  if (!state.tracksCopies) return false;
  for (const auto& entry : state.copies)
    if (involves(state, entry.value, member)) return true;
  return false;
}

}  // namespace clusterkit
