// Nodes are suspected, lost, drained and removed; leaders announce themselves.
#include <algorithm>
#include <set>
#include <utility>

#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_locks.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

// From this level on, a drain records what the node owned, so that an undrain can return it.
constexpr FeatureLevel kOwnedBeforeDrainLevel = 1;
// From this level on, an undrain also stops a departure that the leader has already proposed.
constexpr FeatureLevel kLateUndrainLevel = 5;
// From this level on, an automatic removal is recorded as such, so that the node may join again.
constexpr FeatureLevel kAutomaticRemovalLevel = 5;
// More departed nodes than this are not remembered; the one removed first is forgotten first.
constexpr std::size_t kMaxDeparted = 1000;

Outcome notFound() { return refused(OutcomeCode::NotFound, "no such member in the cluster"); }

Outcome lastCopy(const NodeRecord& node, const std::vector<PartitionId>& partitions) {
  return refused(OutcomeCode::LastCopy,
                 "node " + node.spec.id + " has the last copy of " + listPartitions(partitions));
}

Outcome illegal(const NodeRecord& node, NodeStatus wanted) {
  return refused(OutcomeCode::IllegalTransition, "node " + node.spec.id + " cannot become " +
                                                     std::string(toString(wanted)) + ", it is " +
                                                     std::string(toString(node.status)));
}

bool mayBecome(NodeStatus from, NodeStatus to) {
  switch (to) {
    case NodeStatus::Active: return from == NodeStatus::Joining || from == NodeStatus::Suspect;
    case NodeStatus::Suspect: return from == NodeStatus::Active || from == NodeStatus::Draining;
    case NodeStatus::Down:
    case NodeStatus::Left: return isLive(from);
    case NodeStatus::Joining:
    case NodeStatus::Draining: return false;
  }
  return false;
}

void emitLeave(ApplyStep& step, std::shared_ptr<const NodeRecord> node, LeaveReason reason,
               OwnedPartitions owned) {
  step.emit(NodeLeave{std::move(node), reason, std::move(owned.asPrimary), std::move(owned.asReplica)});
}

void setStatus(ApplyStep& step, const NodeRecord& old, NodeStatus status, WallTime lastSeenAt) {
  NodeRecord node = old;
  node.status = status;
  node.lastSeenAt = lastSeenAt;
  putNode(step, std::make_shared<const NodeRecord>(std::move(node)));
}

OwnedPartitions beforeDrain(const NodeRecord& node) {
  OwnedPartitions owned{node.primariesBeforeDrain, {}};
  std::set_difference(node.partitionsBeforeLeave.begin(), node.partitionsBeforeLeave.end(),
                      owned.asPrimary.begin(), owned.asPrimary.end(), std::back_inserter(owned.asReplica));
  return owned;
}

// node_leave lists the primaries that a node has handed over at its stop, as it would after a crash.
OwnedPartitions beforeStop(const NodeRecord& node, const OwnedPartitions& now) {
  OwnedPartitions owned;
  for (const PartitionId partition : now.all()) {
    const bool wasPrimary = std::ranges::binary_search(node.primariesBeforeDrain, partition) ||
                            std::ranges::binary_search(now.asPrimary, partition);
    (wasPrimary ? owned.asPrimary : owned.asReplica).push_back(partition);
  }
  return owned;
}

// On the map that the leader saw, a partition without a promotion has no heir that the leader wanted.
std::vector<OwnerChange> promotionsOf(const ClusterState& state, const SetNodeStatus& command) {
  if (!command.onAnyMap) return command.promotions;
  // With handoff = immediate the present order says who has most of the data: a wish may name a node that has restarted since.
  if (command.mapEpoch != state.mapEpoch() && movesAtOnce(state)) return fittingPromotions(state, {});
  std::vector<OwnerChange> fitting = fittingPromotions(state, command.promotions);
  if (command.mapEpoch != state.mapEpoch()) return fitting;
  std::set<PartitionId> named;
  for (const OwnerChange& change : command.promotions) named.insert(change.partition);
  std::erase_if(fitting, [&named](const OwnerChange& change) { return !named.contains(change.partition); });
  return fitting;
}

void goAbsent(ApplyStep& step, const NodeRecord& old, const SetNodeStatus& command) {
  const MemberId member = old.spec.member;
  OwnedPartitions owned = ownedBy(step.state, member);
  if (old.stopping) owned = beforeStop(old, owned);
  if (command.status == NodeStatus::Left && owned.all().empty()) owned = beforeDrain(old);
  NodeRecord node = old;
  node.status = command.status;
  node.lastSeenAt = lastSign(step, old, command.lastSeenAt);
  node.absentSince = step.now;
  node.partitionsBeforeLeave = owned.all();
  node.primariesBeforeDrain.clear();
  const bool down = command.status == NodeStatus::Down;
  if (!down) node.drainRequested = node.leaving = false;  // done: when it comes back, it comes back for good
  const auto record = std::make_shared<const NodeRecord>(std::move(node));
  emitLeave(step, record, down ? LeaveReason::HealthCheckFailure : LeaveReason::GracefulShutdown,
            std::move(owned));
  moveClusterWideServices(step, old, command.status);
  putNode(step, record);
  const std::vector<OwnerChange> promotions = promotionsOf(step.state, command);
  if (isSafe(step.state))
    nodeWentDown(step, member, promotions);
  else if (!step.state.tracksCopies)
    promote(step, promotions);
  dropMovesTo(step, member);
  completeIfDone(step);
  failedCheck(step, record->spec.id, kNodeCheck);
}

// Why the guards of the command do not hold; none: they do.
std::optional<Outcome> checkStatusChange(const ClusterState& state, const NodeRecord& node,
                                         const SetNodeStatus& command) {
  if (command.incarnation != 0 && command.incarnation != node.incarnation) {
    return refused(OutcomeCode::StaleNode, "node " + node.spec.id + " is in incarnation " +
                                               std::to_string(node.incarnation) + ", the command meant " +
                                               std::to_string(command.incarnation));
  }
  if (node.status == command.status) return Outcome{};  // decided twice, say by two leaders
  if (!mayBecome(node.status, command.status)) return illegal(node, command.status);
  if (command.status == NodeStatus::Left) {
    // An undrain has overtaken the leader's decision.
    if (state.level >= kLateUndrainLevel && command.incarnation != 0 && !node.drainRequested)
      return illegal(node, command.status);
    const auto last = lastCopiesAt(state, node.spec.member);
    if (!last.empty()) return lastCopy(node, last);
  }
  if (command.promotions.empty()) return std::nullopt;
  if (isLive(command.status)) {
    return refused(OutcomeCode::InvalidArgument, "promotions belong to a node that goes down or leaves");
  }
  if (command.onAnyMap) return std::nullopt;
  if (command.mapEpoch != state.mapEpoch()) {
    return refused(OutcomeCode::StaleMapEpoch,
                   "computed on map epoch " + std::to_string(command.mapEpoch.value) + ", the map is at " +
                       std::to_string(state.mapEpoch().value));
  }
  std::string fault = checkPromotions(state, command.promotions, node.spec.member);
  if (!fault.empty()) return refused(OutcomeCode::InvalidArgument, std::move(fault));
  return std::nullopt;
}

void remember(ApplyStep& step, const NodeRecord& node, std::vector<PartitionId> partitions) {
  ClusterState& state = step.state;
  const DepartedNode departed{node.spec.id,
                              node.spec.member,
                              node.incarnation,
                              node.joinedAt,
                              lastSign(step, node, {}),
                              std::move(partitions),
                              step.index,
                              false,
                              node.startMarkers};
  putDeparted(step, departed);
  if (state.departed.size() <= kMaxDeparted) return;
  const PersistentMap<DepartedNode>::Entry* oldest = nullptr;
  for (const auto& entry : state.departed) {
    if (!oldest || entry.value.removedAt < oldest->value.removedAt) oldest = &entry;
  }
  const NodeId id = oldest->key;
  state.departed.erase(id);
  state.stores.erase(id);
  takeParkedServices(state, id);
}

}  // namespace

void takeOut(ApplyStep& step, std::shared_ptr<const NodeRecord> node, LeaveReason reason) {
  const MemberId member = node->spec.member;
  const bool wasLive = isLive(node->status);
  OwnedPartitions owned = ownedBy(step.state, member);
  remember(step, *node, wasLive ? owned.all() : node->partitionsBeforeLeave);
  // That it is away has been told before; that it is gone for good has not.
  if (wasLive || reason == LeaveReason::RemovedByAdmin) emitLeave(step, node, reason, std::move(owned));
  put(step.state.tombstones, step.seed(), {member, step.index});
  dropNode(step, *node);
  endSessionsOf(step, node->spec.id);
  dropPinsTo(step, node->spec.id);
  stripOwner(step, member, node->spec.id);
  dropMovesTo(step, member);
  completeIfDone(step);
}

Outcome applyBody(ApplyStep& step, const SetNodeStatus& command) {
  const NodeRecord* node = step.state.findNode(command.member);
  if (!node) return notFound();
  if (!isLive(command.status)) step.spendOnPartitionsOf(command.member);
  if (auto refusal = checkStatusChange(step.state, *node, command)) return *std::move(refusal);
  if (!isLive(command.status)) {
    goAbsent(step, *node, command);
    return {};
  }
  const bool drains = command.status == NodeStatus::Active && node->drainRequested;
  // Suspect: the last sign of life counts. Active: it answers now.
  const WallTime seen =
      command.status == NodeStatus::Suspect ? lastSign(step, *node, command.lastSeenAt) : step.now;
  setStatus(step, *node, drains ? NodeStatus::Draining : command.status, seen);
  shrinkToward(step, command.member);
  return {};
}

Outcome applyBody(ApplyStep& step, const DrainNode& command) {
  const NodeRecord* node = step.state.findNode(command.member);
  if (!node) return notFound();
  if (!isLive(node->status)) return illegal(*node, NodeStatus::Draining);
  if (node->drainRequested && (command.leaving || !node->leaving)) return {};
  const auto takesOver = [&command](const auto& entry) {
    return entry.value->spec.member != command.member && isPlaceable(entry.value->status);
  };
  bool somebody = false;
  for (const auto& entry : step.state.nodes) somebody = somebody || takesOver(entry);
  if (!somebody) {
    return refused(OutcomeCode::LastNode, "no other active node could take over from node " + node->spec.id);
  }
  NodeRecord draining = *node;
  const bool begins = !std::exchange(draining.drainRequested, true);
  draining.leaving = command.leaving;
  if (draining.status == NodeStatus::Active) draining.status = NodeStatus::Draining;
  if (begins && step.state.level >= kOwnedBeforeDrainLevel) {
    OwnedPartitions owned = ownedBy(step.state, command.member);
    draining.partitionsBeforeLeave = owned.all();
    draining.primariesBeforeDrain = std::move(owned.asPrimary);
  }
  putNode(step, std::make_shared<const NodeRecord>(std::move(draining)));
  return {};
}

Outcome applyBody(ApplyStep& step, const UndrainNode& command) {
  const NodeRecord* node = step.state.findNode(command.member);
  if (!node) return notFound();
  // It had left already. If it still runs, the leader finds that out and brings it back; if not, it is
  // expected.
  if (node->status == NodeStatus::Left) {
    setStatus(step, *node, NodeStatus::Down, node->lastSeenAt);
    return {};
  }
  if (!node->drainRequested) return {};
  NodeRecord kept = *node;
  kept.drainRequested = kept.leaving = false;
  kept.partitionsBeforeLeave.clear();
  kept.primariesBeforeDrain.clear();
  if (kept.status == NodeStatus::Draining) kept.status = NodeStatus::Active;
  putNode(step, std::make_shared<const NodeRecord>(std::move(kept)));
  if (step.state.tracksCopies) cancelTrackedMoves(step, command.member);
  return {};
}

Outcome applyBody(ApplyStep& step, const RemoveNode& command) {
  ClusterState& state = step.state;
  const NodeRecord* found = state.findNode(command.member);
  if (!found) return notFound();
  const auto record = std::make_shared<const NodeRecord>(*found);  // outlives the maps' own
  const bool wasLive = isLive(record->status);
  if (command.ifAbsentIn != 0 && (wasLive || record->incarnation != command.ifAbsentIn))
    return refused(OutcomeCode::StaleNode, "node " + record->spec.id + " has returned");
  if (state.liveNodeCount() == (wasLive ? 1u : 0u)) {
    return refused(OutcomeCode::LastNode, "node " + record->spec.id + " is the last one");
  }
  step.spendOnPartitionsOf(command.member);
  const auto last = lastCopiesAt(state, command.member);
  if (!last.empty() && command.consent == RemoveNode::Consent::KeepLastCopies) return lastCopy(*record, last);
  if (tracksStores(state)) storeIsRemoved(step, *record);
  moveClusterWideServices(step, *record, NodeStatus::Left);
  takeOut(step, record, command.reason);
  if (command.ifAbsentIn != 0 && state.level >= kAutomaticRemovalLevel) {
    DepartedNode departed = *state.departed.find(record->spec.id);
    departed.automatic = true;
    putDeparted(step, departed);
  }
  return {};
}

Outcome applyBody(ApplyStep& step, const AnnounceLeader& command) {
  ClusterState& state = step.state;
  const NodeRecord* node = state.findNode(command.leader);
  if (!node) return notFound();
  const auto& known = state.leader;
  if (known && known->member == command.leader && known->term == step.term) return {};
  const NodeId previous = known ? known->node : NodeId();
  state.leader = LeaderRecord{command.leader, node->spec.id, step.term, step.now};
  step.emit(LeaderChange{node->spec.id, previous, step.term});
  if (!previous.empty()) unverifyOwners(step);
  return {};
}

}  // namespace clusterkit
