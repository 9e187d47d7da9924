// A plan is committed, checked and steered; its moves run in apply_moves.cpp.
#include <algorithm>
#include <iterator>
#include <set>

#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_moves.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

Outcome stalePlan(const ClusterState& state, LogIndex meant) {
  const std::string text = state.rebalance ? "rebalance " + std::to_string(state.rebalance->plan.value) +
                                                 " is under way, not " + std::to_string(meant.value)
                                           : "no rebalance is under way";
  return refused(OutcomeCode::StalePlan, text);
}

bool isPlan(const ClusterState& state, LogIndex plan) {
  return state.rebalance && state.rebalance->plan == plan;
}

std::string checkShape(const ClusterState& state, const OwnerChange& move) {
  if (!state.partitions->contains(move.partition)) return " does not exist";
  if (move.owners.empty() || move.owners.size() > kMaxReplicationFactor)
    return ": a move names 1 to 16 owners";
  Owners sorted = move.owners;
  std::sort(sorted.begin(), sorted.end());
  if (std::adjacent_find(sorted.begin(), sorted.end()) != sorted.end())
    return ": a move names an owner twice";
  return assignedOwners(state, move.partition) == move.owners ? ": the move changes nothing" : "";
}

// New owners must be ready to take partitions; who owns already may stay, but only a live node can be
// primary.
std::string checkTargets(const ClusterState& state, const OwnerChange& move) {
  const Owners present = assignedOwners(state, move.partition);
  for (const MemberId member : move.owners) {
    const NodeRecord* node = state.findNode(member);
    if (!node) return toString(move.partition) + ": a new owner is not a member of the cluster";
    const bool usable = isPlaceable(node->status) || contains(present, member);
    if (!usable || (member == move.owners.front() && !isLive(node->status))) {
      return toString(move.partition) + ": node " + node->spec.id + " is " +
             std::string(toString(node->status));
    }
  }
  return {};
}

// Everybody who gains, loses or changes its role; ascending by id.
std::vector<NodeId> nodesAffected(const ClusterState& state, const std::vector<OwnerChange>& moves) {
  std::set<MemberId> affected;
  const auto add = [&](const Owners& members) { affected.insert(members.begin(), members.end()); };
  for (const auto& move : moves) {
    const Owners present = assignedOwners(state, move.partition);
    add(difference(move.owners, present));
    add(difference(present, move.owners));
    if (!present.empty() && present.front() != move.owners.front())
      add({present.front(), move.owners.front()});
  }
  std::vector<NodeId> ids;
  ids.reserve(affected.size());
  for (const MemberId member : affected) ids.emplace_back(state.nodeIdOf(member));
  std::sort(ids.begin(), ids.end());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  return ids;
}

std::optional<Outcome> checkPartitionList(const std::vector<PartitionId>& partitions) {
  std::vector<PartitionId> sorted = partitions;
  std::sort(sorted.begin(), sorted.end());
  if (sorted.empty()) return refused(OutcomeCode::InvalidArgument, "no partition is named");
  const auto twice = std::adjacent_find(sorted.begin(), sorted.end());
  if (twice == sorted.end()) return std::nullopt;
  return refused(OutcomeCode::InvalidArgument, toString(*twice) + " is named twice");
}

// The rebalance keeps its name and its trigger, so hooks see one start and one end.
void extendRebalance(ApplyStep& step, const StartRebalance& command) {
  Rebalance& running = *step.state.rebalance;
  std::vector<NodeId> affected;
  std::ranges::set_union(running.nodesAffected, nodesAffected(step.state, command.moves),
                         std::back_inserter(affected));
  running.nodesAffected = std::move(affected);
  running.partitionsToMove += static_cast<std::uint32_t>(command.moves.size());
  running.partitionsDeferred = command.deferred;
  for (const auto& move : command.moves) put(step.state.pendingMoves, step.seed(), move);
}

// The moves that are running continue if the leader only wants to plan the others again.
void cancelTrackedRebalance(ApplyStep& step, const ControlRebalance& command) {
  ClusterState& state = step.state;
  const auto pending = static_cast<std::uint32_t>(state.pendingMoves.size());
  step.spend(pending);
  if (command.replans) {
    state.rebalance->partitionsToMove -= pending;
  } else {
    cancelTrackedMoves(step);
    state.rebalance->partitionsDropped += pending;
    finishRebalance(step, RebalanceOutcome::Cancelled);
  }
  state.pendingMoves = PersistentMap<OwnerChange>(step.seed());
}

// Applies a report without `handoff = safe`. Returns false if the partition does not wait for it.
bool acknowledge(ApplyStep& step, const ReportPartitionReady& report) {
  const ClusterState& state = step.state;
  if (state.tracksCopies) return false;
  const Handoff* found = state.findHandoff(report.partition);
  const bool awaited = found != nullptr ? (!report.handoff || report.handoff == found->id) &&
                                              contains(found->waiting, report.member)
                                        : proveLate(step, report.partition, report.member);
  if (!awaited) return false;
  step.emit(PartitionReady{report.partition, NodeId(state.nodeIdOf(report.member)),
                           state.partitions->epochOf(report.partition)});
  if (found == nullptr) return true;
  Handoff handoff = *found;
  std::erase(handoff.waiting, report.member);
  if (handoff.waiting.empty())
    flip(step, {handoff});
  else
    putHandoff(step, handoff);
  return true;
}

}  // namespace

Outcome applyBody(ApplyStep& step, const StartRebalance& command) {
  ClusterState& state = step.state;
  if (state.rebalance && !takesFurtherMoves(state)) {
    return refused(OutcomeCode::RebalanceRunning,
                   "rebalance " + std::to_string(state.rebalance->plan.value) + " is under way");
  }
  if (command.mapEpoch != state.mapEpoch()) {
    return refused(OutcomeCode::StaleMapEpoch,
                   "planned on map epoch " + std::to_string(command.mapEpoch.value) + ", the map is at " +
                       std::to_string(state.mapEpoch().value));
  }
  if (state.rebalancePolicy && command.handoff != state.rebalancePolicy->handoff) {
    return refused(OutcomeCode::StalePlan,
                   "planned with handoff = " + std::string(toString(command.handoff)) + ", the cluster has " +
                       std::string(toString(state.rebalancePolicy->handoff)));
  }
  step.spend(2 * command.moves.size());
  std::vector<PartitionId> named;
  for (const auto& move : command.moves) named.push_back(move.partition);
  if (auto refusal = checkPartitionList(named)) return *std::move(refusal);
  for (const auto& move : command.moves) {
    const std::string fault = checkShape(state, move);
    if (!fault.empty()) return refused(OutcomeCode::InvalidArgument, toString(move.partition) + fault);
    std::string unavailable = checkTargets(state, move);
    if (!unavailable.empty()) return refused(OutcomeCode::NodeUnavailable, std::move(unavailable));
  }
  if (state.rebalance) {
    extendRebalance(step, command);
    return {};
  }
  state.rebalance = Rebalance{.plan = step.index,
                              .trigger = command.trigger,
                              .triggerNode = command.triggerNode,
                              .handoff = command.handoff,
                              .phase = RebalancePhase::Running,
                              .startedAt = step.now,
                              .partitionsToMove = static_cast<std::uint32_t>(command.moves.size()),
                              .partitionsMoved = 0,
                              .partitionsDropped = 0,
                              .nodesAffected = nodesAffected(state, command.moves),
                              .partitionsDeferred = command.deferred};
  for (const auto& move : command.moves) put(state.pendingMoves, step.seed(), move);
  step.emit(startEvent(*state.rebalance));
  return {};
}

Outcome applyBody(ApplyStep& step, const BeginMoves& command) {
  const ClusterState& state = step.state;
  if (!isPlan(state, command.plan)) return stalePlan(state, command.plan);
  if (state.rebalance->phase == RebalancePhase::Paused) {
    return refused(OutcomeCode::RebalancePaused, "the rebalance is paused");
  }
  if (auto refusal = checkPartitionList(command.partitions)) return *std::move(refusal);
  step.spend(command.partitions.size());
  std::vector<OwnerChange> moves;
  for (const PartitionId partition : command.partitions) {
    const OwnerChange* move = state.pendingMoves.find(BigEndianKey(partition));
    if (!move) return refused(OutcomeCode::NotFound, toString(partition) + " has no pending move");
    moves.push_back(*move);
    std::string unavailable = checkTargets(state, moves.back());
    if (!unavailable.empty()) return refused(OutcomeCode::NodeUnavailable, std::move(unavailable));
  }
  runMoves(step, moves, command.firstSources);
  completeIfDone(step);
  return {};
}

Outcome applyBody(ApplyStep& step, const FinishHandoffs& command) {
  const ClusterState& state = step.state;
  if (!isPlan(state, command.plan)) return stalePlan(state, command.plan);
  if (state.tracksCopies) return refused(OutcomeCode::NotWaiting, "a tracked copy has no time limit");
  if (auto refusal = checkPartitionList(command.partitions)) return *std::move(refusal);
  std::vector<Handoff> handoffs;
  for (const PartitionId partition : command.partitions) {
    const Handoff* handoff = state.findHandoff(partition);
    if (!handoff) return refused(OutcomeCode::NotFound, toString(partition) + " has no hand-over");
    handoffs.push_back(*handoff);
  }
  if (!isSafe(state)) {
    flip(step, handoffs);
  } else {
    for (const Handoff& handoff : handoffs) abandon(step, handoff);
    step.state.rebalance->partitionsDropped += static_cast<std::uint32_t>(handoffs.size());
  }
  completeIfDone(step);
  return {};
}

Outcome applyBody(ApplyStep& step, const ReportPartitionReady& command) {
  if (isSafe(step.state)) return reportCopy(step, command);
  if (!acknowledge(step, command))
    return refused(OutcomeCode::NotWaiting, toString(command.partition) + " does not wait for this node");
  if (step.state.findHandoff(command.partition) != nullptr) serveWhatIsWhole(step);
  completeIfDone(step);
  return {};
}

Outcome applyBody(ApplyStep& step, const ReportPartitionsReady& command) {
  if (command.copies.empty() || command.copies.size() > kMaxReadyCopies)
    return refused(OutcomeCode::InvalidArgument, "a batch must have 1 to 1024 reports");
  if (isSafe(step.state)) return {OutcomeCode::Applied, {}, reportCopies(step, command), {}};
  std::size_t accepted = 0;
  for (const ReadyCopy& copy : command.copies)
    if (acknowledge(step, {copy.partition, command.member, copy.handoff})) ++accepted;
  serveWhatIsWhole(step);
  completeIfDone(step);
  return {OutcomeCode::Applied, {}, accepted, {}};
}

Outcome applyBody(ApplyStep& step, const ControlRebalance& command) {
  ClusterState& state = step.state;
  const bool isReplaced = command.replans && state.level >= kReplacedPlanLevel;
  if (isReplaced && state.lastRebalance && state.lastRebalance->rebalance.plan == command.plan) {
    state.lastRebalance->rebalance.partitionsDeferred = 0;
    return {};
  }
  if (!state.rebalance || (command.plan && command.plan != state.rebalance->plan)) {
    return stalePlan(state, command.plan);
  }
  if (command.action != ControlRebalance::Action::Cancel) {
    const bool pause = command.action == ControlRebalance::Action::Pause;
    state.rebalance->phase = pause ? RebalancePhase::Paused : RebalancePhase::Running;
    return {};
  }
  if (state.tracksCopies && !state.handoffs.empty()) {
    cancelTrackedRebalance(step, command);
    return {};
  }
  const auto left = static_cast<std::uint32_t>(state.pendingMoves.size() + state.handoffs.size());
  step.spend(left);
  std::vector<Handoff> handoffs;
  for (const auto& entry : state.handoffs) handoffs.push_back(entry.value);
  for (const Handoff& handoff : handoffs) abandon(step, handoff);
  while (const auto* entry = state.pendingMoves.first()) state.pendingMoves.erase(std::string(entry->key));
  state.rebalance->partitionsDropped += left;
  finishRebalance(step, RebalanceOutcome::Cancelled);
  // The CLIs take Cancelled for a failure, but wait for the next plan after one with deferred moves. The
  // event has no such count, so a hook would take Completed for the end of all moves.
  if (isReplaced) {
    state.lastRebalance->outcome = RebalanceOutcome::Completed;
    state.lastRebalance->rebalance.partitionsDeferred += left;
  }
  abandonHookMoves(step, handoffs, !command.replans);
  return {};
}

}  // namespace clusterkit
