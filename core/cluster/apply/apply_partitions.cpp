// Owners change: the map, the health that follows from it, and what is told.
#include <algorithm>
#include <map>

#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_step.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

std::string epochText(const ClusterState& state) {
  return "the map is at epoch " + std::to_string(state.mapEpoch().value);
}

// Below feature level 4, this is the same as being live.
bool isInService(const ClusterState& state, MemberId member) {
  const NodeRecord* node = state.findNode(member);
  return node != nullptr && isLive(node->status) && !handsOverPrimaries(state, *node) &&
         (!isOutOfService(node->application) || reportsForItself(state.findStore(member)));
}

// The owners without this member, the first live one in front.
Owners ownersWithout(const ClusterState& state, std::span<const MemberId> owners, MemberId member) {
  Owners rest;
  std::copy_if(owners.begin(), owners.end(), std::back_inserter(rest),
               [member](MemberId owner) { return owner != member; });
  const auto live =
      std::find_if(rest.begin(), rest.end(), [&state](MemberId owner) { return state.isLiveMember(owner); });
  if (live != rest.end()) std::rotate(rest.begin(), live, live + 1);
  return rest;
}

// The result is in ascending order.
std::vector<PartitionId> withoutLivePrimary(const ClusterState& state) {
  std::vector<PartitionId> all;
  for (const auto& entry : state.nodes) {
    if (isLive(entry.value->status)) continue;
    const OwnedPartitions owned = ownedBy(state, entry.value->spec.member);
    all.insert(all.end(), owned.asPrimary.begin(), owned.asPrimary.end());
  }
  std::ranges::sort(all);
  return all;
}

// The new primary may have missed what another holder has.
void emitNewPrimary(ApplyStep& step, PartitionId partition, std::string_view oldPrimary,
                    ChangeReason reason) {
  const ClusterState& state = step.state;
  const auto owners = state.partitions->ownersOf(partition);
  const NodeId primary(state.nodeIdOf(owners.front()));
  step.emit(PartitionChange{partition, copySources(state, {owners.begin(), owners.end()}, owners.front()),
                            primary, reason, NodeId(oldPrimary), primary,
                            state.partitions->epochOf(partition)});
}

void emitRejoinCopy(ApplyStep& step, PartitionId partition, MemberId member, const NodeId& oldPrimary) {
  const ClusterState& state = step.state;
  const auto owners = state.partitions->ownersOf(partition);
  step.emit(PartitionChange{partition, copySources(state, {owners.begin(), owners.end()}, member),
                            NodeId(state.nodeIdOf(member)), ChangeReason::Rejoin, oldPrimary,
                            NodeId(state.nodeIdOf(owners.front())), state.partitions->epochOf(partition)});
}

// `change` says why; the rest is of this moment. An epoch that rises for the same nodes is no change.
void recordOwners(ApplyStep& step, PartitionId partition, PastOwners change) {
  ClusterState& state = step.state;
  if (state.level < kOwnerHistoryLevel) return;
  change.at = step.now;
  change.index = step.index;
  change.epoch = state.partitions->epochOf(partition);
  for (const MemberId owner : state.partitions->ownersOf(partition))
    change.owners.emplace_back(state.nodeIdOf(owner));
  const OwnerHistory* known = state.ownerHistory.find(BigEndianKey(partition));
  const OwnerHistory history = known != nullptr ? *known : OwnerHistory{partition, {}};
  const auto newest = newestIn(history);
  if (change.mark == HistoryMark::None && newest && newest->owners == change.owners) return;
  put(state.ownerHistory, step.seed(), withChange(history, change));
}

PastOwners changeFor(const ClusterState& state, ChangeReason reason) {
  PastOwners change;
  change.reason = reason;
  if (state.rebalance && (reason == ChangeReason::Rebalance || reason == ChangeReason::HandoffCompleted)) {
    change.trigger = state.rebalance->trigger;
    change.triggerNode = state.rebalance->triggerNode;
  }
  return change;
}

}  // namespace

void markOwnerHistory(ApplyStep& step, HistoryMark mark) {
  PastOwners change;
  change.mark = mark;
  step.spend(step.state.partitions->partitionCount());
  for (std::uint32_t p = 0; p < step.state.partitions->partitionCount(); ++p)
    recordOwners(step, PartitionId(p), change);
}

// If nodes changed in this step, the counts are wrong here. The end of the step computes them again.
void uncountHealth(ClusterState& state, PartitionId partition) {
  if (auto* counter = counterOf(state.health, state, partition); counter && *counter > 0) --*counter;
}

void countHealth(ClusterState& state, PartitionId partition) {
  if (auto* counter = counterOf(state.health, state, partition)) ++*counter;
}

void setOwners(ApplyStep& step, std::vector<OwnerChange> changes, ChangeReason reason, EpochRise rise) {
  if (changes.empty()) return;
  ClusterState& state = step.state;
  step.spend(2 * changes.size());
  for (const auto& change : changes) uncountHealth(state, change.partition);
  state.partitions = std::make_shared<const PartitionMap>(state.partitions->withOwners(changes, rise));
  for (const auto& change : changes) {
    countHealth(state, change.partition);
    recordOwners(step, change.partition, changeFor(state, reason));
  }
  state.topologyIndex = step.index;
  notePinsReached(step, changes);
}

void stripOwner(ApplyStep& step, MemberId member, const NodeId& id) {
  ClusterState& state = step.state;
  if (isSafe(state)) return nodeWasRemoved(step, member, id);
  if (state.tracksCopies) return trackRemoval(step, member, id);
  step.spendOnPartitionsOf(member);
  const OwnedPartitions owned = ownedBy(state, member);
  std::vector<OwnerChange> changes;
  std::vector<MemberId> served;
  for (const PartitionId partition : owned.asReplica)
    served.push_back(state.partitions->primaryOf(partition));
  for (const PartitionId partition : owned.all()) {
    changes.push_back({partition, ownersWithout(state, state.partitions->ownersOf(partition), member)});
  }
  setOwners(step, std::move(changes), ChangeReason::NodeRemoved);
  for (const PartitionId partition : owned.asPrimary) {
    const MemberId primary = state.partitions->primaryOf(partition);
    if (primary)
      emitNewPrimary(step, partition, id, ChangeReason::NodeRemoved);
    else
      emitOwners(step, partition, id, ChangeReason::NodeRemoved);
  }
  for (std::size_t i = 0; i < served.size(); ++i) {
    const PartitionId partition = owned.asReplica[i];
    const NodeId old(state.nodeIdOf(served[i]));
    if (state.partitions->primaryOf(partition) != served[i])  // it was down, and a live one has come back
      emitNewPrimary(step, partition, old, ChangeReason::NodeRemoved);
    else
      emitOwners(step, partition, old, ChangeReason::NodeRemoved);
  }
}

void serveAfterOthers(ApplyStep& step, MemberId member) {
  const ClusterState& state = step.state;
  step.spendOnPartitionsOf(member);
  const bool heldBack = state.findNode(member)->heldBack;
  std::vector<OwnerChange> changes;
  std::vector<NodeId> oldPrimaries;
  for (const PartitionId partition : ownedBy(state, member).all()) {
    const auto present = state.partitions->ownersOf(partition);
    Owners owners(present.begin(), present.end());
    const auto rest = std::stable_partition(owners.begin(), owners.end(), [&](MemberId owner) {
      return owner != member && isInService(state, owner);
    });
    if (rest == owners.begin()) continue;  // nobody has more than it
    std::stable_partition(rest, owners.end(), [member](MemberId owner) { return owner == member; });
    if (owners.front() != present.front()) preferService(state, partition, {owners.begin(), rest});
    if (heldBack && std::ranges::equal(owners, present)) continue;
    changes.push_back({partition, std::move(owners)});
    oldPrimaries.emplace_back(state.nodeIdOf(present.front()));
  }
  setOwners(step, changes, ChangeReason::Rejoin);
  for (std::size_t i = 0; i < changes.size(); ++i) {
    if (heldBack)
      emitOwners(step, changes[i].partition, oldPrimaries[i], ChangeReason::Rejoin);
    else
      emitRejoinCopy(step, changes[i].partition, member, oldPrimaries[i]);
  }
}

// Where it has become the primary meanwhile, its promotion has told it what to copy.
void copyToReplica(ApplyStep& step, MemberId member) {
  const ClusterState& state = step.state;
  for (const PartitionId partition : ownedBy(state, member).asReplica)
    if (const MemberId primary = state.partitions->primaryOf(partition); state.isLiveMember(primary))
      emitRejoinCopy(step, partition, member, NodeId(state.nodeIdOf(primary)));
}

void emitOwners(ApplyStep& step, PartitionId partition, NodeId oldPrimary, ChangeReason reason) {
  const ClusterState& state = step.state;
  step.emit(PartitionChange{partition,
                            {},
                            {},
                            reason,
                            std::move(oldPrimary),
                            NodeId(state.nodeIdOf(state.partitions->primaryOf(partition))),
                            state.partitions->epochOf(partition)});
}

std::string checkPromotions(const ClusterState& state, const std::vector<OwnerChange>& changes,
                            MemberId gone) {
  std::vector<PartitionId> seen;
  for (const auto& change : changes) {
    if (!state.partitions->contains(change.partition)) return toString(change.partition) + " does not exist";
    const auto present = state.partitions->ownersOf(change.partition);
    if (!std::is_permutation(present.begin(), present.end(), change.owners.begin(), change.owners.end())) {
      return toString(change.partition) + ": a promotion keeps the owners and changes only their order";
    }
    if (change.owners.empty() || change.owners.front() == gone ||
        !state.isLiveMember(change.owners.front())) {
      return toString(change.partition) + ": the new primary is not live";
    }
    seen.push_back(change.partition);
  }
  std::sort(seen.begin(), seen.end());
  const auto twice = std::adjacent_find(seen.begin(), seen.end());
  return twice == seen.end() ? std::string() : toString(*twice) + " is named twice";
}

void promote(ApplyStep& step, const std::vector<OwnerChange>& changes) {
  if (isSafe(step.state)) return makePrimaries(step, changes);
  if (step.state.tracksCopies) return trackPromotions(step, changes);
  std::vector<std::pair<PartitionId, NodeId>> flipped;
  for (const auto& change : changes) {
    const MemberId old = step.state.partitions->primaryOf(change.partition);
    if (old != change.owners.front()) {
      flipped.emplace_back(change.partition, NodeId(step.state.nodeIdOf(old)));
    }
  }
  setOwners(step, changes, ChangeReason::Failover);
  for (const auto& [partition, old] : flipped) emitNewPrimary(step, partition, old, ChangeReason::Failover);
}

std::vector<OwnerChange> fittingPromotions(const ClusterState& state,
                                           const std::vector<OwnerChange>& wished) {
  std::map<PartitionId, const Owners*> wishes;
  for (const OwnerChange& wish : wished) wishes.emplace(wish.partition, &wish.owners);
  std::vector<OwnerChange> changes;
  for (const PartitionId partition : withoutLivePrimary(state)) {
    const auto present = state.partitions->ownersOf(partition);
    const auto wish = wishes.find(partition);
    const bool fits = wish != wishes.end() && std::ranges::is_permutation(present, *wish->second) &&
                      state.isLiveMember(wish->second->front());
    Owners owners = fits ? *wish->second : ownersWithout(state, present, present.front());
    if (owners.empty() || !state.isLiveMember(owners.front())) continue;
    if (!fits) owners.push_back(present.front());
    changes.push_back({partition, std::move(owners)});
  }
  return changes;
}

std::vector<PartitionId> lastCopiesAt(const ClusterState& state, MemberId member) {
  std::vector<PartitionId> last;
  for (const PartitionId partition : ownedBy(state, member).all()) {
    const auto owners = state.partitions->ownersOf(partition);
    const bool elsewhere = std::any_of(owners.begin(), owners.end(), [&](MemberId owner) {
      return owner != member && state.holdsLiveCopy(owner, partition);
    });
    if (!elsewhere) last.push_back(partition);
  }
  return last;
}

std::vector<NodeId> copySources(const ClusterState& state, const Owners& owners, MemberId copyTo) {
  std::vector<NodeId> sources;
  bool itself = false;
  const bool anyServes =
      std::ranges::any_of(owners, [&](MemberId owner) { return isInService(state, owner); });
  for (const MemberId owner : owners) {
    if (anyServes ? !isInService(state, owner) : !state.isLiveMember(owner)) continue;
    if (owner == copyTo) {
      itself = true;
    } else {
      sources.emplace_back(state.nodeIdOf(owner));
    }
  }
  // A node with leave_on_stop may have exited by the time that a hook asks it, and a new owner then stays
  // empty. An owner that has the data needs only the last writes, which a leaving primary alone may have.
  if (state.level >= kSourceOrderLevel && movesAtOnce(state) && !itself)
    std::stable_partition(sources.begin(), sources.end(),
                          [&state](const NodeId& id) { return !state.findNode(id)->leaving; });
  if (sources.empty() && itself) sources.emplace_back(state.nodeIdOf(copyTo));
  return sources;
}

std::string listPartitions(const std::vector<PartitionId>& partitions) {
  constexpr std::size_t kNamed = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(partitions.size(), kNamed); ++i) {
    text += (i == 0 ? "" : ", ") + toString(partitions[i]);
  }
  if (partitions.size() > kNamed) text += " and " + std::to_string(partitions.size() - kNamed) + " more";
  return text;
}

Outcome applyBody(ApplyStep& step, const PromoteReplicas& command) {
  if (command.mapEpoch != step.state.mapEpoch()) {
    return refused(
        OutcomeCode::StaleMapEpoch,
        "computed on map epoch " + std::to_string(command.mapEpoch.value) + ", " + epochText(step.state));
  }
  if (command.changes.empty()) return refused(OutcomeCode::InvalidArgument, "no partition is named");
  step.spend(command.changes.size());
  std::string fault = checkPromotions(step.state, command.changes, MemberId());
  if (!fault.empty()) return refused(OutcomeCode::InvalidArgument, std::move(fault));
  promote(step, command.changes);
  return {};
}

}  // namespace clusterkit
