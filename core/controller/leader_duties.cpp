#include "controller/leader_duties.hpp"

#include <algorithm>
#include <utility>

#include "cluster/codec/event_json.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/settings/policy_options.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Each node is probed at a time of its own. With hundreds of them one would be due at any moment, and a tick looks at all.
// Well below the interval: the failure detector takes a tick that is late by half of it for a standstill, and blames nobody.
Duration betweenTicks(const FailureDetectorOptions& health) {
  return std::min<Duration>(20ms, health.interval / 8);
}
constexpr Duration kRetry = 200ms;
// How often a learner's progress is looked at: a new node gets its share no later than it has caught up.
constexpr Duration kCatchUpPoll = 10ms;
constexpr Duration kProgressPoll = 500ms;
constexpr Duration kProgressSlack = 100ms;  // the heartbeats of consensus turn the loop more often than that

bool probesRarely(const ControllerOptions& options) {
  return options.healthChecks == HealthChecks::Disabled || options.health.interval > SinkWatch::kInterval;
}

// A tick looks at all nodes, so the responses that nothing waits for share one.
bool isRoutine(const ClusterState& state, MemberId from, const ProbeAnswer& answer) {
  const NodeRecord* node = state.findNode(from);
  return node != nullptr && node->status == NodeStatus::Active && node->spec.boot == answer.boot &&
         !state.rebalance;
}

ProposalResult resultOf(const WriteResult& result) {
  switch (result.fate) {
    case WriteResult::Fate::Applied:
      return result.outcome.applied() ? ProposalResult::Applied : ProposalResult::Refused;
    case WriteResult::Fate::NotDone: return ProposalResult::Refused;
    case WriteResult::Fate::Unknown: break;
  }
  return ProposalResult::Unknown;
}

}  // namespace

LeaderDuties::LeaderDuties(Parts parts, const ControllerOptions& options, Founding founding)
    : parts_(parts),
      probeTimeout_(options.health.timeout),
      betweenTicks_(betweenTicks(options.health)),
      probesRarely_(probesRarely(options)),
      founding_(std::move(founding)),
      planner_(parts.loop, parts.planner,
               [this] {
                 if (controller_.leads()) wake();
               }),
      failovers_(parts.loop, parts.failoverPlanner, [this] { tick(); }),
      controller_(
          {parts.coordinator.self(), parts.coordinator.boot()}, options,
          [this](PlanInput input) { return planner_.find(std::move(input)); },
          [this](const FailoverInput& input) { return failovers_.find(input); }),
      admission_(
          parts.loop, parts.coordinator, parts.transport, founding_.self,
          [this](MemberId member) { return controller_.lastSignOfLife(member, now()); },
          [this](MemberId member) { return controller_.holdsBackReturn(member, now()); },
          [this](MemberId member, RemoveNode::Consent consent) {
            lookAtConsensus();
            return controller_.whyNotRemove(member, consent);
          },
          [this](MemberId to) {
            if (news_.hasFullDisk(to))
              return "the disk of " + std::string(parts_.coordinator.current().nodeIdOf(to)) + " is full";
            lookAtConsensus();
            return controller_.whyNotTransfer(to);
          },
          [this] { return successor(); }),
      sessionKeeper_(parts.loop.wall()),
      valueExpiry_(parts.loop, parts.coordinator),
      news_(parts.loop, parts.coordinator, [this](NodeConditions& news) { addDecisions(news); }),
      probes_(parts.loop, parts.coordinator.peers(), news_, probeTimeout_,
              [this](MemberId node, const ProbeAnswer& answer) {
                news_.answered(node, answer);
                if (!controller_.leads()) return;
                if (sinks_) sinks_->onAnswer(node, answer);
                controller_.onProbeAnswered(node, answer.sequence, answer.boot, now());
                controller_.onLagReported(node, answer.lags, now());
                if (!isRoutine(parts_.coordinator.current(), node, answer)) return wake();
                nextTick_.startNoLaterThan(parts_.loop.now() + betweenTicks_, kProgressSlack);
              }),
      nextTick_(parts.loop, [this] { tick(); }),
      rollCall_(parts.loop, parts.coordinator, writeWatch_, [this] { lookAtConsensus(); }) {
  parts_.coordinator.addObserver(*this);
  parts_.coordinator.peers().on<IndirectAnswer>([this](MemberId from, const IndirectAnswer& answer) {
    linkSurvey_.onAnswer(from, answer);
    if (!controller_.leads()) return;
    controller_.onIndirectAnswer(answer.target, from, answer.sequence,
                                 answer.reachable ? Reachability::Reachable : Reachability::Unreachable,
                                 now());
    wake();
  });
}

void LeaderDuties::configure(const ControllerOptions& options) {
  probeTimeout_ = options.health.timeout;
  betweenTicks_ = betweenTicks(options.health);
  probesRarely_ = probesRarely(options);
  probes_.setTimeout(probeTimeout_);
  controller_.configure(options, now());
  wake();
}

void LeaderDuties::onServersStopped(const std::set<MemberId>& nodes) {
  controller_.onServersStopped(nodes);
  wake();
}

void LeaderDuties::onRole(Role role, Term term, MemberId) {
  if (role != Role::Leader)
    if (const Result<ConsensusStatus> status = parts_.consensus.status()) heardAt_ = status.value().contactAt;
  if (role != Role::Leader) term = {};
  if (term == term_) return;
  if (term_) leaveOffice();
  term_ = term;
  if (term_)
    parts_.loop.post(lifetime_.guard([this, term] {
      if (term_ == term) takeOffice();
    }));
}

void LeaderDuties::takeOffice() {
  admission_.reset();
  news_.agreeOnTime([this] { begin(); });
}

void LeaderDuties::begin() {
  if (parts_.coordinator.current().exists())
    announce();
  else
    found();
}

Now LeaderDuties::now() const {
  const Now own = news_.now();
  return {own.steady, parts_.coordinator.clock().time(own)};
}

// A cluster that does not exist yet: its first entry. Another leader may have written it; then it is refused,
// harmlessly.
void LeaderDuties::found() {
  if (!founding_.facts.id) founding_.facts.id = parts_.coordinator.peers().cluster();
  CreateCluster creation{founding_.facts, founding_.self, levelOf(founding_.self.version)};
  creation.policy = limitedToLevel(controller_.ownPolicy(), creation.level);
  creation.checksHost = creation.level >= kProtectionLevel;
  creation.accessProtected = creation.checksHost && founding_.access == AccessMode::Protected;
  auto done = [this, term = term_](const WriteResult& result) {
    if (term_ != term) return;
    if (parts_.coordinator.current().exists()) return announce();
    parts_.log.warn("founding_failed", {{"reason", result.outcome.message + result.text}});
    retryInThisTerm(&LeaderDuties::takeOffice);
  };
  parts_.coordinator.propose(std::move(creation), {}, parts_.loop.now() + kProposalLimit,
                             lifetime_.guard(done), Route::HereOnly);
}

// Its commit shows that this node has applied everything of earlier terms: only now may it decide anything.
void LeaderDuties::announce() {
  auto done = [this, term = term_](const WriteResult& result) {
    if (term_ != term) return;
    if (result.fate == WriteResult::Fate::Applied) return migrate();
    retryInThisTerm(&LeaderDuties::announce);
  };
  parts_.coordinator.propose(AnnounceLeader{parts_.coordinator.self()}, {},
                             parts_.loop.now() + kProposalLimit, lifetime_.guard(done), Route::HereOnly);
}

// The controller starts only afterwards, so no lease expires and no partition moves under older rules.
void LeaderDuties::migrate() {
  const ClusterState& state = parts_.coordinator.current();
  if (!isMigrating(state)) {
    migration_.reset();
    return inOffice();
  }
  if (!migration_) migration_.emplace(parts_.coordinator.self(), parts_.loop.now());
  Migration::Step step = migration_->next(
      state, [this](MemberId member) { return parts_.transport.isUp(member); }, parts_.loop.now());
  if (step.successor)
    parts_.consensus.stepDown(step.successor, lifetime_.guard([this](const CallOutcome& outcome) {
      if (!outcome.ok()) parts_.log.debug("duty_refused", {{"reason", outcome.text}});
    }));
  if (!step.rise) return retryInThisTerm(&LeaderDuties::migrate);
  auto done = [this, term = term_](const WriteResult& result) {
    if (term_ != term) return;
    if (!isMigrating(parts_.coordinator.current())) return migrate();
    parts_.log.info("duty_refused", {{"reason", result.outcome.message + result.text}});
    retryInThisTerm(&LeaderDuties::migrate);
  };
  parts_.coordinator.propose(*std::move(step.rise), {}, parts_.loop.now() + kProposalLimit,
                             lifetime_.guard(done), Route::HereOnly);
}

void LeaderDuties::retryInThisTerm(void (LeaderDuties::*step)()) {
  parts_.loop.timerAfter(kRetry, lifetime_.guard([this, term = term_, step] {
    if (term_ == term) (this->*step)();
  }));
}

void LeaderDuties::inOffice() {
  const Result<ConsensusStatus> status = parts_.consensus.status();
  if (!status) return retryInThisTerm(&LeaderDuties::inOffice);
  controller_.onBecomeLeader(parts_.coordinator.current(), consensusView(status.value()), heardAt_, now());
  sinks_.emplace(parts_.log, parts_.coordinator, news_);
  leases_.emplace(parts_.loop, parts_.log, parts_.coordinator, sessionKeeper_, valueExpiry_);
  wake();
}

void LeaderDuties::leaveOffice() {
  migration_.reset();
  controller_.onStepDown();
  news_.leaveOffice();
  leases_.reset();
  sinks_.reset();
  braking_ = false;
  lastVoterReason_.clear();
  earlierCommit_ = sampledCommit_ = std::nullopt;
  nextSample_ = {};
  nextTick_.cancel();
  writeWatch_ = {};
  rollCall_.cancel();
  endManual(Failure{Status::Unknown, "leadership changed"});
}

void LeaderDuties::onState(const ClusterState& state, Events events) {
  sessionKeeper_.onState(state, events, parts_.loop.now());
  if (leases_) leases_->sessions.onKeeperChanged();
  if (leases_) leases_->locks.onEvents(events);
  valueExpiry_.onState(state, events);
  if (leases_) leases_->groups.onState(state, events);
  if (controller_.onState(state, now())) wake();
}

void LeaderDuties::onMembers(std::span<const Member> members, LogIndex) {
  members_.assign(members.begin(), members.end());
  std::vector<MemberId> others;
  for (const Member& member : members_)
    if (member.peer.member != parts_.coordinator.self()) others.push_back(member.peer.member);
  news_.setOthers(std::move(others));
  if (controller_.leads()) wake();
}

bool LeaderDuties::someoneCatchesUp(const ConsensusView& view) const {
  const auto behind = [](const ConsensusMember& m) {
    return m.vote == Vote::Learner && m.catchUp == CatchUp::Behind;
  };
  if (!view.quorumOutside && std::any_of(view.members.begin(), view.members.end(), behind)) return true;
  for (const auto& entry : parts_.coordinator.current().nodes)
    if (entry.value->status == NodeStatus::Joining) return true;
  return false;
}

void LeaderDuties::wake() { nextTick_.startNoLaterThan(parts_.loop.now()); }

void LeaderDuties::tick() {
  if (!controller_.leads()) return;
  news_.lookAround();  // also where nobody is left to be probed
  giveUpManual();
  const auto view = lookAtConsensus();
  if (!view || !sinks_) return;
  sinks_->poll(probesRarely_);
  sinks_->update();
  if (!sinks_) return;
  controller_.onSinkPace(sinks_->pace());
  if (const auto again = sinks_->pollCopiers()) nextTick_.startNoLaterThan(*again);
  carryOut(controller_.onTick(now()));
  if (!controller_.leads()) return;
  const MonotonicTime present = parts_.loop.now();
  if (someoneCatchesUp(*view))
    nextTick_.startNoLaterThan(present + kCatchUpPoll);
  else
    nextTick_.startNoLaterThan(present + kProgressPoll, kProgressSlack);
}

void LeaderDuties::carryOut(Actions actions) {
  for (const SendProbe& probe : actions.probes) sendProbe(probe);
  for (const AskIndirect& question : actions.inquiries) askIndirect(question);
  for (const LinkChange& link : actions.links) logLink(link);
  for (const MemberId node : actions.heldBack)
    parts_.log.warn("node_held_back", {{"node", parts_.coordinator.current().nodeIdOf(node)},
                                       {"effect", "gets no partitions for a while: it went down too often"}});
  for (Proposal& proposal : actions.proposals) propose(std::move(proposal));
  logVoterReason(actions.voterChange && *actions.voterChange);
  if (actions.nextWake != MonotonicTime::max())
    nextTick_.startNoLaterThan(std::max(actions.nextWake, parts_.loop.now() + betweenTicks_));
  if (actions.voterChange && *actions.voterChange) changeAfterRollCall(*actions.voterChange);
}

void LeaderDuties::addDecisions(NodeConditions& news) {
  news.heldBack = controller_.heldNodes(now());
  news.massFailure = controller_.massFailure(now());
  if (controller_.primaryLease() != kDefaultPrimaryLease) news.primaryLease = controller_.primaryLease();
  if (sinks_) news.awaitedSink = sinks_->pace().awaited;
  if (news.massFailure && !braking_)
    parts_.log.warn("mass_failure", {{"nodes", news.massFailure->nodes.size()},
                                     {"until", rfc3339Seconds(news.massFailure->until)}});
  braking_ = news.massFailure.has_value();
}

void LeaderDuties::logVoterReason(bool changes) {
  if (controller_.voterReason() == lastVoterReason_) return;
  lastVoterReason_ = controller_.voterReason();
  if (parts_.consensus.quorumOutside()) {
    if (!changes && !lastVoterReason_.empty())
      parts_.log.info("members_wait", {{"reason", lastVoterReason_}});
  } else if (!changes && lastVoterReason_ != kVotersAtRest) {
    parts_.log.info("voters_wait", {{"reason", lastVoterReason_}});
  } else {
    parts_.log.debug("voters", {{"reason", lastVoterReason_}});
  }
}

// A probe that cannot be sent is one that gets no answer: the detector draws the conclusion.
void LeaderDuties::sendProbe(const SendProbe& probe) {
  (void)parts_.coordinator.peers().send(probe.node, Lane::Control, news_.question(probe.node, probe.seq),
                                        parts_.loop.now() + probeTimeout_);
}

void LeaderDuties::askIndirect(const AskIndirect& question) {
  (void)parts_.coordinator.peers().send(question.via, Lane::Control,
                                        IndirectProbe{question.seq, question.target},
                                        parts_.loop.now() + probeTimeout_);
}

void LeaderDuties::logLink(const LinkChange& link) {
  const ClusterState& state = parts_.coordinator.current();
  if (link.state == LinkChange::State::Broken)
    parts_.log.warn("link_broken",
                    {{"node", state.nodeIdOf(link.node)}, {"reached_by", state.nodeIdOf(link.via)}});
  else
    parts_.log.info("link_healed", {{"node", state.nodeIdOf(link.node)}});
}

void LeaderDuties::propose(Proposal proposal) {
  if (std::holds_alternative<RaiseLevel>(proposal.body) && admission_.isTakingIn()) {
    parts_.loop.post(lifetime_.guard([this, id = proposal.id] {
      controller_.onProposalDone(id, ProposalResult::Refused, now());
      wake();
    }));
    return;
  }
  const bool byHand = std::holds_alternative<StartRebalance>(proposal.body) &&
                      std::get<StartRebalance>(proposal.body).trigger == RebalanceTrigger::Manual;
  CommandRequest request;
  if (byHand && manual_) {
    manual_->stage = ManualRebalance::Stage::Proposed;
    request = manual_->request;
  }
  if (const auto* step = std::get_if<AdjustClock>(&proposal.body))
    parts_.log.warn("clock_stepped",
                    {{"from", rfc3339Seconds(step->from)}, {"to", rfc3339Seconds(step->to)}});
  if (const auto* removal = std::get_if<RemoveNode>(&proposal.body))
    parts_.log.info("dead_node_removal", {{"node", parts_.coordinator.current().nodeIdOf(removal->member)}});
  const std::string command(commandName(proposal.body));
  parts_.log.debug("duty", {{"command", command}});
  auto done = [this, id = proposal.id, term = term_, byHand, command](const WriteResult& result) {
    if (term_ != term) return;
    const bool tooLarge = result.fate == WriteResult::Fate::NotDone && result.reason == Status::Invalid;
    const bool retries = tooLarge && controller_.shrinkEntries();
    if (result.fate == WriteResult::Fate::Applied && !result.outcome.applied())
      parts_.log.info("duty_refused", {{"reason", result.outcome.message}});
    else if (tooLarge && !retries)
      parts_.log.error("duty_refused", {{"command", command}, {"reason", result.text}});
    if (byHand && retries && manual_) {
      manual_->stage = ManualRebalance::Stage::Planned;
      controller_.requestRebalance();
    } else if (byHand) {
      endManual(dutyResultOf(result, parts_.coordinator.current().facts->id));
    }
    controller_.onProposalDone(id, resultOf(result), now());
    wake();
  };
  parts_.coordinator.propose(std::move(proposal.body), std::move(request), parts_.loop.now() + kProposalLimit,
                             lifetime_.guard(std::move(done)), Route::HereOnly);
}

}  // namespace clusterkit
