#include "explain/dry_run.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "cluster/apply/apply.hpp"
#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_moves.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/apply/tracking/tracked_changes.hpp"
#include "explain/forecast.hpp"

namespace clusterkit::explain {
namespace {

constexpr Duration kYear = std::chrono::hours(24 * 365);
// The horizon is longer than any setting. The feature level would rise only after it.
constexpr MonotonicTime kBeginning{kYear}, kHorizon{50 * kYear};
// The limit changes when moves run, not which.
constexpr std::uint32_t kAllMovesAtOnce = kMaxPartitionCount;

// Returns how much of its grace period the most recently lost node has used.
Duration shortestAbsence(const Situation& situation) {
  std::optional<Duration> shortest;
  for (const auto& entry : situation.state.nodes) {
    if (isLive(entry.value->status)) continue;
    const Duration away = situation.now - countedFrom(situation.state, entry.value->absentSince);
    shortest = std::min(shortest.value_or(kYear), std::max(Duration{}, away));
  }
  return shortest.value_or(Duration{});
}

}  // namespace

DryRun::DryRun(const Situation& situation, std::set<MemberId> dead, std::function<bool()> goesOn)
    : state_(situation.state),
      dead_(std::move(dead)),
      goesOn_(std::move(goesOn)),
      plans_(situation.plans),
      now_{kBeginning, situation.now} {
  state_.events = EventWindow(state_.facts->seed);
  for (const auto& entry : state_.nodes)
    if (situation.isSilent(*entry.value)) dead_.insert(entry.value->spec.member);
  options_.healthChecks = HealthChecks::Disabled;
  options_.finishUpgradeAfter = 100 * kYear;
  if (state_.rebalancePolicy) state_.rebalancePolicy->maxMoves = kAllMovesAtOnce;
  if (state_.rebalance) options_.rebalance.handoff = state_.rebalance->handoff;
  if (state_.rebalancePolicy) options_.rebalance = *state_.rebalancePolicy;

  consensus_.quorumOutside = situation.membership.quorumOutside;
  std::vector<MemberId> candidates;
  for (const Member& member : situation.membership.members) {
    const bool lives = isAlive(member.peer.member), votes = member.kind == MemberKind::Voter;
    consensus_.members.push_back({member.peer.member, votes ? Vote::Voter : Vote::Learner, CatchUp::CaughtUp,
                                  lives ? Contact::Heard : Contact::Silent});
    if (lives && (votes || consensus_.quorumOutside)) candidates.push_back(member.peer.member);
  }
  if (consensus_.quorumOutside) consensus_.leaseHolders = candidates;
  if (candidates.size() <= situation.membership.all(MemberKind::Voter).size() / 2) return;
  const bool stays = std::ranges::count(candidates, situation.membership.leader) > 0;
  elect(stays ? situation.membership.leader : candidates.front());
  if (stays) now_.steady += shortestAbsence(situation);
}

void DryRun::elect(MemberId leader) {
  consensus_.leader = leader;
  controller_.emplace(NodeRun{leader, state_.findNode(leader)->spec.boot}, options_, plans_);
  controller_->onBecomeLeader(state_, consensus_, std::nullopt, now_);
}

Outcome DryRun::commit(CommandBody command) {
  Command entry;
  entry.stamp = now_.wall;
  entry.body = std::move(command);
  ApplyResult result =
      clusterkit::apply(state_, LogIndex(state_.appliedIndex.value + 1), state_.appliedTerm, entry);
  state_ = std::move(result.state);
  controller_->onState(state_, now_);
  return result.outcome;
}

// Returns false if the controller has requested nothing.
bool DryRun::turn() {
  if (turnsLeft_ == 0 || !goesOn_()) {
    turnsLeft_ = 0;
    return false;
  }
  --turnsLeft_;
  Actions actions = controller_->onTick(now_);
  wake_ = actions.nextWake;
  respondToProbes(actions);
  for (Proposal& proposal : actions.proposals) {
    const bool moves = std::holds_alternative<StartRebalance>(proposal.body) ||
                       std::holds_alternative<BeginMoves>(proposal.body);
    const bool applied = (movesCopies_ || !moves) && commit(std::move(proposal.body)).applied();
    controller_->onProposalDone(proposal.id, applied ? ProposalResult::Applied : ProposalResult::Refused,
                                now_);
  }
  if (actions.voterChange) changeVoters(*actions.voterChange);
  return !actions.proposals.empty() || actions.voterChange || !actions.probes.empty() ||
         !actions.inquiries.empty();
}

void DryRun::respondToProbes(const Actions& actions) {
  for (const SendProbe& probe : actions.probes)
    if (isAlive(probe.node))
      controller_->onProbeAnswered(probe.node, probe.seq, state_.findNode(probe.node)->spec.boot, now_);
  for (const AskIndirect& ask : actions.inquiries)
    if (isAlive(ask.via))
      controller_->onIndirectAnswer(ask.target, ask.via, ask.seq, Reachability::Unreachable, now_);
}

void DryRun::changeVoters(const VoterChange& change) {
  using Kind = VoterChange::Kind;
  if (change.kind == Kind::TransferLeadership) return elect(change.member);
  std::vector<ConsensusMember>& members = consensus_.members;
  const auto at = std::ranges::find(members, change.member, &ConsensusMember::member);
  if (change.kind == Kind::AddLearner)
    members.push_back({change.member, Vote::Learner, CatchUp::CaughtUp});
  else if (change.kind == Kind::Remove)
    members.erase(at);
  else
    at->vote = change.kind == Kind::Promote ? Vote::Voter : Vote::Learner;
  controller_->onConsensus(consensus_);
  controller_->onVoterChangeDone(ProposalResult::Applied, now_);
}

void DryRun::noticeDeaths() {
  if (dead_.empty()) return;
  const auto countsAsLive = [this](MemberId member) { return state_.isLiveMember(member); };
  options_.healthChecks = HealthChecks::Enabled;
  controller_->configure(options_, now_);
  while (turnsLeft_ > 0 && std::ranges::any_of(dead_, countsAsLive))
    if (!turn()) now_.steady = std::clamp(wake_, now_.steady, now_.steady + options_.health.interval);
  options_.healthChecks = HealthChecks::Disabled;
  controller_->configure(options_, now_);
  while (turn()) {
  }
}

// The new node is assumed to run the application. That is set directly, because a registration could exceed
// a quota or take another server's address.
Outcome DryRun::addNode(const NodeSpec& spec) {
  Outcome outcome = apply(AddNode{spec});
  bool anyHasService = false;
  for (const auto& entry : state_.nodes) anyHasService |= entry.value->application != ApplicationStatus::None;
  if (!outcome.applied() || (!anyHasService && !state_.tracksCopies)) return outcome;
  const auto node = std::make_shared<NodeRecord>(*state_.findNode(spec.member));
  if (anyHasService) node->application = ApplicationStatus::Passing;
  if (state_.tracksCopies) node->dataHooks = {{"(planned)", {1}}};
  std::vector<EventBody> discardedEvents;
  state_.appliedIndex = LogIndex(state_.appliedIndex.value + 1);
  ApplyStep step{state_, state_.appliedIndex, state_.appliedTerm, state_.lastStamp, discardedEvents};
  putNode(step, node);
  followDataHooks(step);
  controller_->onState(state_, now_);
  return outcome;
}

Outcome DryRun::apply(CommandBody command) {
  Outcome outcome = commit(std::move(command));
  while (turn()) {
  }
  return outcome;
}

std::string DryRun::whyNotRemove(MemberId member, RemoveNode::Consent consent) const {
  return controller_->whyNotRemove(member, consent);
}

// Applies all reports in one step. A command for each would recount the health of the whole map thousands of
// times.
bool DryRun::finishCopies() {
  const ClusterState before = state_;
  std::vector<EventBody> discardedEvents;
  state_.appliedIndex = LogIndex(state_.appliedIndex.value + 1);
  ApplyStep step{state_, state_.appliedIndex, state_.appliedTerm, state_.lastStamp, discardedEvents};
  if (isSafe(before)) {
    CopyChanges changes(step, ChangeReason::HandoffCompleted);
    for (const auto& entry : before.copies) {
      const CopiesRecord& copies = entry.value;
      const bool hasSource = copies.whole.empty() || std::ranges::any_of(copies.whole, [&](MemberId m) {
                               return before.canServe(m);
                             });
      for (const FillingOwner& copier : copies.filling)
        if (hasSource && storeWorks(before, copier.member))
          changes.of(copies.partition).report(copier.member, copier.order);
    }
    changes.commit();
  } else if (before.tracksCopies) {
    TrackedChanges changes(step);
    for (const auto& entry : before.copies) {
      TrackedCopies& copies = changes.of(entry.value.partition);
      for (const auto* orders : {&entry.value.copying, &entry.value.filling})
        for (const FillingOwner& copier : *orders) copies.copied(copier.member, copier.order);
      copies.settled(before.appliedIndex);
    }
    changes.commit();
    completeIfDone(step);
  } else if (!before.handoffs.empty()) {
    std::vector<Handoff> done;
    for (const auto& entry : before.handoffs) done.emplace_back(entry.value).waiting.clear();
    flip(step, done);
    completeIfDone(step);
  }
  controller_->onState(state_, now_);
  return state_.copies.hash() != before.copies.hash() || state_.handoffs.hash() != before.handoffs.hash();
}

bool DryRun::runToRest() {
  movesCopies_ = true;
  const MonotonicTime start = now_.steady;
  if (state_.rebalance) commit(ControlRebalance{{}, ControlRebalance::Action::Resume});
  while (turnsLeft_ > 0) {
    if (turn() || finishCopies()) continue;
    if (wake_ > kHorizon) break;
    if (pauses_.empty() || pauses_.back().map->epoch() != state_.mapEpoch())
      pauses_.push_back({state_.partitions});
    if (const auto failure = controller_->massFailure(now_)) pauses_.back().massFailure = failure->nodes;
    now_.steady = std::max(wake_, now_.steady + std::chrono::milliseconds(1));
    pauses_.back().end = now_.steady - start;
  }
  return turnsLeft_ > 0;
}

}  // namespace clusterkit::explain
