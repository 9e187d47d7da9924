// Moves run: at once, or as hand-overs that wait for the data, until nothing of the plan is left.
#include "cluster/apply/apply_moves.hpp"

#include <algorithm>
#include <map>

#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {
namespace {

void dropHandoff(ApplyStep& step, PartitionId partition) {
  step.state.handoffs.erase(BigEndianKey(partition));
  step.state.topologyIndex = step.index;
}

void emitReleased(ApplyStep& step, PartitionId partition, const Owners& members) {
  for (const MemberId member : members) {
    const NodeId id(step.state.nodeIdOf(member));
    if (!id.empty()) step.emit(PartitionReleased{partition, id, step.state.partitions->epochOf(partition)});
  }
}

// One event for each of `copiers`, with these live holders and primaries; without any, one that tells of the
// owners and of nothing to copy.
struct Announcement {
  PartitionId partition;
  Owners holders;
  Owners copiers;
  MemberId oldPrimary, newPrimary;
  ChangeReason reason;
  Owners lacking = {};  // new owners that have not reported the data
  MemberId firstSource = {};
};

void announce(ApplyStep& step, const Announcement& a) {
  const ClusterState& state = step.state;
  if (a.copiers.empty()) return emitOwners(step, a.partition, NodeId(state.nodeIdOf(a.oldPrimary)), a.reason);
  for (const MemberId copier : a.copiers) {
    std::vector<NodeId> sources = copySources(state, a.holders, copier);
    const auto first = std::ranges::find(sources, state.nodeIdOf(a.firstSource));
    if (first != sources.end() && !contains(a.holders, copier))
      std::rotate(sources.begin(), first, std::next(first));
    step.emit(PartitionChange{a.partition, std::move(sources), NodeId(state.nodeIdOf(copier)), a.reason,
                              NodeId(state.nodeIdOf(a.oldPrimary)), NodeId(state.nodeIdOf(a.newPrimary)),
                              state.partitions->epochOf(a.partition)});
  }
}

MemberId primaryOf(const Owners& owners) { return owners.empty() ? MemberId() : owners.front(); }

// A move without a hand-over: every new owner, and a new primary that owned before, is told at once.
Announcement announcementOfMove(const OwnerChange& move, const Owners& before) {
  Owners copiers = difference(move.owners, before);
  Owners lacking = copiers;
  const MemberId primary = move.owners.front();
  if (primary != primaryOf(before) && !contains(copiers, primary)) copiers.insert(copiers.begin(), primary);
  return {move.partition,    before, std::move(copiers), primaryOf(before), primary, ChangeReason::Rebalance,
          std::move(lacking)};
}

// The end of a hand-over: the copies are made, so only a new primary is asked to look for something newer.
Announcement announcementOfFlip(const Handoff& handoff, const Owners& before) {
  const Owners ready = difference(handoff.target, handoff.waiting);
  Owners holders = before;
  for (const MemberId member : difference(ready, before)) holders.push_back(member);
  const MemberId primary = handoff.target.front();
  Owners copiers;
  if (primary != primaryOf(before)) copiers.push_back(primary);
  return {handoff.partition,
          std::move(holders),
          std::move(copiers),
          primaryOf(before),
          primary,
          ChangeReason::HandoffCompleted,
          handoff.waiting};
}

// Who owns the partition without having reported its data.
Owners unprovenOf(const ClusterState& state, PartitionId partition) {
  const OwnerChange* some = state.unproven.find(BigEndianKey(partition));
  return some != nullptr ? some->owners : Owners();
}

void setUnproven(ApplyStep& step, PartitionId partition, const Owners& members) {
  if (members.empty())
    step.state.unproven.erase(BigEndianKey(partition));
  else
    put(step.state.unproven, step.seed(), {partition, members});
}

// Makes the moves final: owners, epochs, events in the order of the partitions.
void finishMoves(ApplyStep& step, const std::vector<OwnerChange>& moves,
                 const std::vector<Announcement>& news) {
  const bool copied = waitsForData(step.state.rebalance->handoff);
  std::vector<Owners> released;
  std::vector<Epoch> epochs;
  std::vector<Owners> lacking;
  for (std::size_t i = 0; copied && i < moves.size(); ++i) {
    Owners& some = lacking.emplace_back(news[i].lacking);
    for (const MemberId member : unprovenOf(step.state, moves[i].partition))
      if (contains(moves[i].owners, member) && step.state.partitions->owns(member, moves[i].partition))
        some.push_back(member);
  }
  for (const auto& move : moves) {
    released.push_back(difference(presentOwners(step.state, move.partition), move.owners));
    epochs.push_back(step.state.partitions->epochOf(move.partition));
  }
  if (!moves.empty()) setOwners(step, moves, news.front().reason);
  for (std::size_t i = 0; i < moves.size(); ++i) {
    const PartitionId partition = moves[i].partition;
    if (step.state.partitions->epochOf(partition) != epochs[i]) announce(step, news[i]);
    // Without hand-overs, or when the time was up, nobody knows whether the new owners have the data yet.
    if (!copied) {
      if (movesAtOnce(step.state)) emitReleased(step, partition, released[i]);
      continue;
    }
    if (lacking[i].empty()) emitReleased(step, partition, released[i]);
    setUnproven(step, partition, lacking[i]);
  }
  step.state.rebalance->partitionsMoved += static_cast<std::uint32_t>(moves.size());
}

void beginHandoff(ApplyStep& step, const OwnerChange& move, const Owners& before, Owners added) {
  putHandoff(step, {move.partition, step.index, move.owners, added, step.now});
  // Whoever routes by events must not go to a node without the data: the primary is told when it changes.
  announce(step, {move.partition, before, std::move(added), primaryOf(before), primaryOf(before),
                  ChangeReason::Rebalance});
}

}  // namespace

Owners presentOwners(const ClusterState& state, PartitionId partition) {
  const auto owners = state.partitions->ownersOf(partition);
  return {owners.begin(), owners.end()};
}

Owners difference(const Owners& a, const Owners& b) {
  Owners rest;
  std::copy_if(a.begin(), a.end(), std::back_inserter(rest), [&b](MemberId m) { return !contains(b, m); });
  return rest;
}

RebalanceStart startEvent(const Rebalance& r) {
  return {r.plan, r.trigger, r.triggerNode, r.partitionsToMove, r.nodesAffected};
}

void putHandoff(ApplyStep& step, const Handoff& handoff) {
  put(step.state.handoffs, step.seed(), handoff);
  step.state.topologyIndex = step.index;
}

void flip(ApplyStep& step, const std::vector<Handoff>& handoffs) {
  std::vector<OwnerChange> moves;
  std::vector<Announcement> news;
  for (const Handoff& handoff : handoffs) {
    moves.push_back({handoff.partition, handoff.target});
    news.push_back(announcementOfFlip(handoff, presentOwners(step.state, handoff.partition)));
    dropHandoff(step, handoff.partition);
  }
  finishMoves(step, moves, news);
}

void abandon(ApplyStep& step, const Handoff& handoff) {
  const Handoff gone = handoff;  // lives in the map that changes now
  dropHandoff(step, gone.partition);
  if (isSafe(step.state)) return;  // what is copied may be needed: the next plan decides who stays
  emitReleased(step, gone.partition, difference(gone.target, presentOwners(step.state, gone.partition)));
}

bool proveLate(ApplyStep& step, PartitionId partition, MemberId member) {
  Owners rest = unprovenOf(step.state, partition);
  if (std::erase(rest, member) == 0 || !step.state.partitions->owns(member, partition)) return false;
  setUnproven(step, partition, rest);
  return true;
}

void serveWhatIsWhole(ApplyStep& step, MemberId survivor) {
  const ClusterState& state = step.state;
  if (state.tracksCopies) return;
  const auto gone = [&](MemberId member) {
    return survivor ? member != survivor : !state.isLiveMember(member);
  };
  std::vector<Handoff> handoffs;  // they live in the map that changes now
  step.spend(state.handoffs.size() / 16);
  for (const auto& entry : state.handoffs)
    if (std::ranges::all_of(state.partitions->ownersOf(entry.value.partition), gone))
      handoffs.push_back(entry.value);
  for (const Handoff& handoff : handoffs) {
    const Owners present = presentOwners(state, handoff.partition);
    Owners whole = difference(difference(handoff.target, handoff.waiting), present);
    std::erase_if(whole, gone);
    if (whole.empty()) continue;
    Owners owners = whole;
    owners.insert(owners.end(), present.begin(), present.end());
    if (owners.size() > kMaxReplicationFactor) owners.resize(kMaxReplicationFactor);
    setOwners(step, {{handoff.partition, owners}}, ChangeReason::Failover);
    const MemberId primary = whole.front();
    announce(step,
             {handoff.partition, whole, {primary}, primaryOf(present), primary, ChangeReason::Failover});
    abandon(step, handoff);
    ++step.state.rebalance->partitionsDropped;
  }
}

void finishRebalance(ApplyStep& step, RebalanceOutcome outcome) {
  ClusterState& state = step.state;
  const Rebalance& done = *state.rebalance;
  const auto duration = std::chrono::duration_cast<std::chrono::milliseconds>(step.now - done.startedAt);
  step.emit(RebalanceComplete{startEvent(done), duration, outcome});
  state.lastRebalance = FinishedRebalance{done, outcome, step.now};
  state.rebalance.reset();
}

void runMoves(ApplyStep& step, const std::vector<OwnerChange>& moves,
              const std::vector<BeginMoves::FirstSource>& firstSources) {
  if (isSafe(step.state)) return runSafeMoves(step, moves);
  std::map<PartitionId, MemberId> firstSourceOf;
  for (const auto& [partition, owner] : firstSources) firstSourceOf.emplace(partition, owner);
  std::vector<OwnerChange> atOnce, tracked;
  std::vector<Announcement> news;
  for (const auto& move : moves) {
    step.state.pendingMoves.erase(BigEndianKey(move.partition));
    const Owners before = presentOwners(step.state, move.partition);
    Owners added = difference(move.owners, before);
    // Nobody to copy from: waiting would only keep the partition down.
    const bool waits = waitsForData(step.state.rebalance->handoff) && !added.empty() &&
                       !copySources(step.state, before, MemberId()).empty();
    if (step.state.tracksCopies && !before.empty()) {
      tracked.push_back(move);
    } else if (waits) {
      beginHandoff(step, move, before, std::move(added));
    } else {
      news.push_back(announcementOfMove(move, before));
      news.back().firstSource = firstSourceOf[move.partition];
      atOnce.push_back(move);
    }
  }
  finishMoves(step, atOnce, news);
  if (!tracked.empty()) trackMoves(step, tracked);
}

void dropMovesTo(ApplyStep& step, MemberId member) {
  ClusterState& state = step.state;
  if (!state.rebalance) return;
  const bool safe = isSafe(state);
  if (!safe) serveWhatIsWhole(step);
  const auto hopeless = [&](PartitionId partition, const Owners& target) {
    return contains(target, member) &&
           (target.front() == member || !state.partitions->owns(member, partition));
  };
  step.spend((state.pendingMoves.size() + state.handoffs.size()) / 16);
  std::vector<PartitionId> pending;
  for (const auto& entry : state.pendingMoves) {
    if (hopeless(entry.value.partition, entry.value.owners)) pending.push_back(entry.value.partition);
  }
  std::vector<Handoff> running;
  for (const auto& entry : state.handoffs) {
    if (state.tracksCopies) break;  // Such a move continues when its target returns.
    const Owners& target = entry.value.target;
    if (hopeless(entry.value.partition, target) || (safe && contains(target, member)))
      running.push_back(entry.value);
  }
  step.spend(pending.size() + running.size());
  for (const PartitionId partition : pending) state.pendingMoves.erase(BigEndianKey(partition));
  for (const Handoff& handoff : running) abandon(step, handoff);
  state.rebalance->partitionsDropped += static_cast<std::uint32_t>(pending.size() + running.size());
  abandonHookMoves(step, running, false);
}

void completeIfDone(ApplyStep& step) {
  const ClusterState& state = step.state;
  if (!state.rebalance || !state.pendingMoves.empty() || !state.handoffs.empty()) return;
  finishRebalance(step, RebalanceOutcome::Completed);
}

}  // namespace clusterkit
