// Copies advance while the cluster tracks them: nodes report, changes settle, partitions move, and owners go.
#include <algorithm>

#include "base/utf8.hpp"
#include "cluster/apply/apply_moves.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/apply/tracking/tracked_changes.hpp"

namespace clusterkit {
namespace {

bool hasOwners(const ClusterState& state, PartitionId partition) {
  return state.partitions->contains(partition) && !state.partitions->ownersOf(partition).empty();
}

std::vector<PartitionId> involving(ApplyStep& step, MemberId member) {
  step.spendOnPartitionsOf(member);
  step.spend(step.state.copies.size() / 16);
  return partitionsInvolving(step.state, member);
}

void verifyPrimaries(ApplyStep& step, const ReportCopies& report, TrackedChanges& changes) {
  const ClusterState& state = step.state;
  step.spend(state.copies.size() / 16);
  for (const auto& entry : state.copies)
    if (!entry.value.earlier.empty() && state.partitions->primaryOf(entry.value.partition) == report.member)
      changes.of(entry.value.partition).verified(report.verified);
}

void forgetFruitlessStarts(ApplyStep& step, MemberId member) {
  const ClusterState& state = step.state;
  if (state.findNode(member)->fruitlessStarts == 0) return;
  step.spend(state.copies.size() / 16);
  for (const auto& entry : state.copies)
    for (const auto* orders : {&entry.value.copying, &entry.value.filling})
      if (std::ranges::count(*orders, member, &FillingOwner::member) > 0) return;
  const auto node = std::make_shared<NodeRecord>(*state.findNode(member));
  node->fruitlessStarts = 0;
  putNode(step, node);
}

}  // namespace

void trackStart(ApplyStep& step, MemberId member, TrackedCopies::Start start) {
  TrackedChanges changes(step);
  for (const PartitionId partition : involving(step, member)) changes.of(partition).started(member, start);
  changes.commit();
}

void trackEndOfStop(ApplyStep& step, MemberId member) {
  TrackedChanges changes(step);
  for (const PartitionId partition : involving(step, member)) changes.of(partition);
  changes.commit();
}

void trackPromotions(ApplyStep& step, const std::vector<OwnerChange>& promotions) {
  TrackedChanges changes(step);
  for (const OwnerChange& promotion : promotions)
    if (promotion.owners.front() != step.state.partitions->primaryOf(promotion.partition))
      changes.of(promotion.partition).replacePrimary(promotion.owners.front());
  changes.commit();
}

void trackMoves(ApplyStep& step, const std::vector<OwnerChange>& moves) {
  TrackedChanges changes(step);
  for (const OwnerChange& move : moves) {
    // The move continues an earlier one, which the rebalance has counted already.
    if (step.state.findHandoff(move.partition) != nullptr) --step.state.rebalance->partitionsToMove;
    changes.of(move.partition).moveTo(move.owners);
  }
  changes.commit();
}

void cancelTrackedMoves(ApplyStep& step, MemberId member) {
  TrackedChanges changes(step);
  step.spend(step.state.handoffs.size() / 16);
  for (const auto& entry : step.state.handoffs) {
    const Handoff& move = entry.value;
    if (!member || (step.state.partitions->owns(member, move.partition) && !contains(move.target, member)))
      changes.of(move.partition).cancelMove();
  }
  changes.commit();
}

void distrustAllBut(ApplyStep& step, MemberId survivor) {
  const auto nodes = step.state.nodes;
  for (const auto& entry : nodes) {
    if (entry.value->spec.member == survivor) continue;
    const auto node = std::make_shared<NodeRecord>(*entry.value);
    node->condition = OwnerCondition::Away;
    putNode(step, node);
  }
}

void trackUnmergedData(ApplyStep& step, MemberId member, const std::vector<PartitionId>& partitions) {
  TrackedChanges changes(step);
  for (const PartitionId partition : partitions) changes.of(partition).hasUnmergedData(member);
  changes.commit();
}

void trackRemoval(ApplyStep& step, MemberId member, const NodeId& id) {
  TrackedChanges changes(step);
  changes.name(member, id);
  for (const PartitionId partition : involving(step, member)) changes.of(partition).removed(member);
  changes.commit();
}

void trackNewMember(ApplyStep& step, MemberId old, const NodeSpec& node) {
  TrackedChanges changes(step);
  changes.name(old, node.id);
  for (const PartitionId partition : involving(step, old)) changes.of(partition).renamed(old, node.member);
  changes.commit();
}

bool giveUpTrackedWait(ApplyStep& step, const GiveUpWaiting& command) {
  const std::uint32_t first = command.all ? 0 : command.partition.value;
  const std::uint32_t end = command.all ? step.state.partitions->partitionCount() : first + 1;
  TrackedChanges changes(step);
  bool continues = false;
  step.spend(end - first);
  for (PartitionId partition(first); partition.value < end; ++partition.value)
    // A partition that waits for a source without a data hook is not offline, because that may serve it.
    if (conditionOf(step.state, partition) == PartitionCondition::Offline ||
        step.state.copies.find(BigEndianKey(partition)) != nullptr)
      continues = changes.of(partition).giveUpWaiting() || continues;
  if (continues) changes.commit();
  return continues;
}

Outcome applyBody(ApplyStep& step, const ReportCopies& command) {
  const ClusterState& state = step.state;
  const MemberId member = command.member;
  const NodeRecord* node = state.findNode(member);
  if (node == nullptr || node->spec.boot != command.boot)
    return refused(OutcomeCode::StaleNode, "this run of the node is not a member");
  if (!state.tracksCopies || !ownerWorks(state, member))
    return refused(OutcomeCode::NotWaiting, "no copy of node " + node->spec.id + " is awaited");
  TrackedChanges changes(step);
  for (const OrderedCopy& copy : command.copied)
    if (hasOwners(state, copy.partition)) changes.of(copy.partition).copied(member, copy.order);
  for (const OrderedCopy& copy : command.missed) {
    if (!hasOwners(state, copy.partition)) continue;
    if (copy.order)
      changes.of(copy.partition).missed(member, copy.order);
    else
      changes.of(copy.partition).lags(member);
  }
  for (const OrderedCopy& copy : command.failed)
    if (hasOwners(state, copy.partition))
      changes.of(copy.partition)
          .failed(member, copy.order, std::string(cutUtf8(copy.error, kMaxCopyErrorBytes)));
  if (command.verified) verifyPrimaries(step, command, changes);
  changes.commit();
  if (!command.copied.empty()) forgetFruitlessStarts(step, member);
  return {};
}

Outcome applyBody(ApplyStep& step, const SettleCopies& command) {
  if (!step.state.tracksCopies) return {};
  TrackedChanges changes(step);
  for (const PartitionId partition : command.partitions)
    if (step.state.copies.find(BigEndianKey(partition)) != nullptr)
      changes.of(partition).settled(command.upTo);
  changes.commit();
  return {};
}

}  // namespace clusterkit
