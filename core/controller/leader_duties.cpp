#include "controller/leader_duties.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// Each node is probed at a time of its own. With hundreds of them one would be due at any moment, and a tick looks at all.
// Well below the interval: the failure detector takes a tick that is late by half of it for a standstill, and blames nobody.
Duration betweenTicks(const FailureDetectorOptions& health) {
  return std::min<Duration>(20ms, health.interval / 8);
}
constexpr Duration kProposalLimit = 10s;
constexpr Duration kRetry = 200ms;
// How often a learner's progress is looked at: a new node gets its share no later than it has caught up.
constexpr Duration kCatchUpPoll = 10ms;
constexpr Duration kProgressPoll = 500ms;
constexpr Duration kProgressSlack = 100ms;  // the heartbeats of consensus turn the loop more often than that
constexpr Duration kMoment = 300ms;  // in which a follower that keeps up gets what was committed before it
constexpr std::size_t kMaxWaiting = 64;  // for one rebalance by hand

ProposalResult resultOf(const WriteResult& result) {
  switch (result.fate) {
    case WriteResult::Fate::Applied:
      return result.outcome.applied() ? ProposalResult::Applied : ProposalResult::Refused;
    case WriteResult::Fate::NotDone: return ProposalResult::Refused;
    case WriteResult::Fate::Unknown: break;
  }
  return ProposalResult::Unknown;
}

ProposalResult resultOf(const CallOutcome& outcome) {
  if (outcome.ok()) return ProposalResult::Applied;
  return outcome.possiblyDone() ? ProposalResult::Unknown : ProposalResult::Refused;
}

// A consensus may refuse with a status alone, and Raft does.
std::string whyNoVoterChange(const CallOutcome& outcome) {
  if (!outcome.text.empty()) return outcome.text;
  switch (outcome.status) {
    case Status::Conflict: return "another change is under way, or the members are not ready for this one";
    case Status::NotLeader: return "this node leads no longer";
    case Status::Unavailable: return "there is no leader or no quorum";
    case Status::NoSpace: return "the disk is full";
    case Status::Timeout: return "it was not done in time";
    case Status::Unknown: return "nobody knows yet whether it was done";
    default: return "the consensus names no reason";
  }
}

}  // namespace

LeaderDuties::LeaderDuties(Parts parts, const ControllerOptions& options, Founding founding)
    : parts_(parts),
      probeTimeout_(options.health.timeout),
      betweenTicks_(betweenTicks(options.health)),
      founding_(std::move(founding)),
      controller_({parts.coordinator.self(), parts.coordinator.boot()}, options),
      admission_(
          parts.loop, parts.coordinator, parts.transport, founding_.self,
          [this](MemberId member) { return controller_.lastSignOfLife(member, now()); },
          [this](MemberId member, RemoveNode::Consent consent) {
            lookAtConsensus();
            return controller_.whyNotRemove(member, consent);
          },
          [this](MemberId to) {
            if (news_.hasFullDisk(to))
              return "the disk of " + std::string(parts_.coordinator.current().nodeIdOf(to)) + " is full";
            lookAtConsensus();
            return controller_.whyNotTransfer(to);
          }),
      sessions_(parts.loop, parts.log, parts.coordinator),
      news_(parts.loop, parts.coordinator, [this] { return controller_.heldNodes(now()); }),
      probes_(parts.loop, parts.coordinator.peers(), news_, probeTimeout_,
              [this](MemberId node, const ProbeAnswer& answer) {
                news_.answered(node, answer);
                if (!controller_.leads()) return;
                controller_.onProbeAnswered(node, answer.sequence, answer.boot, now());
                wake();
              }) {
  parts_.coordinator.addObserver(*this);
  parts_.coordinator.peers().on<IndirectAnswer>([this](MemberId from, const IndirectAnswer& answer) {
    if (!controller_.leads()) return;
    controller_.onIndirectAnswer(answer.target, from, answer.sequence,
                                 answer.reachable ? Reachability::Reachable : Reachability::Unreachable,
                                 now());
    wake();
  });
}

LeaderDuties::~LeaderDuties() {
  if (waking_) parts_.loop.cancel(waking_);
}

void LeaderDuties::configure(const ControllerOptions& options) {
  probeTimeout_ = options.health.timeout;
  betweenTicks_ = betweenTicks(options.health);
  probes_.setTimeout(probeTimeout_);
  controller_.configure(options, now());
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
    parts_.loop.post([this, alive = lifetime_.watch(), term] {
      if (!alive.expired() && term_ == term) takeOffice();
    });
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
  if (creation.level >= SetRebalancePolicy::since) creation.policy = controller_.ownPolicy();
  if (creation.policy && creation.level < 2) creation.policy->evenAfter = {};
  parts_.coordinator.propose(
      std::move(creation), {}, parts_.loop.now() + kProposalLimit,
      [this, alive = lifetime_.watch(), term = term_](WriteResult result) {
        if (alive.expired() || term_ != term) return;
        if (parts_.coordinator.current().exists()) return announce();
        parts_.log.warn("founding_failed", {{"reason", result.outcome.message + result.text}});
        parts_.loop.timerAfter(kRetry, [this, alive, term] {
          if (!alive.expired() && term_ == term) takeOffice();
        });
      },
      Route::HereOnly);
}

// Its commit shows that this node has applied everything of earlier terms: only now may it decide anything.
void LeaderDuties::announce() {
  parts_.coordinator.propose(
      AnnounceLeader{parts_.coordinator.self()}, {}, parts_.loop.now() + kProposalLimit,
      [this, alive = lifetime_.watch(), term = term_](WriteResult result) {
        if (alive.expired() || term_ != term) return;
        if (result.fate == WriteResult::Fate::Applied) return inOffice();
        parts_.loop.timerAfter(kRetry, [this, alive, term] {
          if (!alive.expired() && term_ == term) announce();
        });
      },
      Route::HereOnly);
}

void LeaderDuties::inOffice() {
  const Result<ConsensusStatus> status = parts_.consensus.status();
  if (!status) {
    parts_.loop.timerAfter(kRetry, [this, alive = lifetime_.watch(), term = term_] {
      if (!alive.expired() && term_ == term) inOffice();
    });
    return;
  }
  controller_.onBecomeLeader(parts_.coordinator.current(), consensusView(status.value()), heardAt_, now());
  sessions_.takeOffice();
  groups_ = std::make_unique<LeaderGroups>(parts_.loop, parts_.log, parts_.coordinator);
  wake();
}

void LeaderDuties::leaveOffice() {
  controller_.onStepDown();
  news_.leaveOffice();
  sessions_.leaveOffice();
  groups_.reset();
  lastVoterReason_.clear();
  earlierCommit_ = sampledCommit_ = std::nullopt;
  nextSample_ = {};
  if (waking_) parts_.loop.cancel(std::exchange(waking_, {}));
  endManual(Failure{Status::Unknown, "leadership changed"});
}

void LeaderDuties::onState(const ClusterState& state, Events events) {
  sessions_.onState(state, events);
  if (groups_) groups_->onState(state, events);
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

ConsensusView LeaderDuties::consensusView(const ConsensusStatus& status) {
  if (parts_.loop.now() >= nextSample_) {
    earlierCommit_ = std::exchange(sampledCommit_, status.commitIndex);
    nextSample_ = parts_.loop.now() + kMoment;
  }
  std::map<MemberId, const MemberProgress*> progressOf;
  for (const MemberProgress& progress : status.progress) progressOf.emplace(progress.member, &progress);
  ConsensusView view;
  view.leader = status.leader;
  view.quorumOutside = parts_.consensus.quorumOutside();
  if (view.quorumOutside) view.leaseHolders = status.engine->holders;
  for (const Member& member : members_) {
    ConsensusMember& shown = view.members.emplace_back();
    shown.member = member.peer.member;
    shown.vote = member.kind == MemberKind::Voter ? Vote::Voter : Vote::Learner;
    const bool self = shown.member == parts_.coordinator.self();
    shown.catchUp = self ? CatchUp::CaughtUp : CatchUp::Behind;
    shown.contact = self ? Contact::Heard : Contact::Silent;
    const auto progress = progressOf.find(shown.member);
    if (progress == progressOf.end()) continue;
    shown.catchUp = catchUpOf(progress->second->matchIndex, status.commitIndex, earlierCommit_);
    // A connection that has just ended tells sooner than the silence.
    const bool heard = progress->second->active && parts_.transport.isUp(shown.member);
    shown.contact = heard ? Contact::Heard : Contact::Silent;
  }
  return view;
}

// As it is now: whoever asks for a decision must not get one that rests on an older look.
std::optional<ConsensusView> LeaderDuties::lookAtConsensus() {
  const Result<ConsensusStatus> status = parts_.consensus.status();
  if (!status) return std::nullopt;
  ConsensusView view = consensusView(status.value());
  controller_.onConsensus(view);
  return view;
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

void LeaderDuties::wake() { wakeAt(parts_.loop.now()); }

void LeaderDuties::wakeAt(MonotonicTime when, Duration slack) {
  if (waking_ && wakesBy_ <= when + slack) return;
  if (waking_) parts_.loop.cancel(waking_);
  wakesBy_ = when + slack;
  waking_ = parts_.loop.patientTimerAt(when, slack, [this] {
    waking_ = {};
    tick();
  });
}

void LeaderDuties::tick() {
  if (!controller_.leads()) return;
  news_.lookAround();  // also where nobody is left to be probed
  // Another plan may have come first, or nothing was left to move.
  if (manual_ && manual_->stage == ManualRebalance::Stage::Planned && parts_.loop.now() >= manual_->until) {
    controller_.withdrawRebalance();
    endManual(Failure{Status::Timeout, "no rebalance by hand was started in time"});
  }
  const auto view = lookAtConsensus();
  if (!view) return;
  carryOut(controller_.onTick(now()));
  if (!controller_.leads()) return;
  const MonotonicTime present = parts_.loop.now();
  someoneCatchesUp(*view) ? wakeAt(present + kCatchUpPoll) : wakeAt(present + kProgressPoll, kProgressSlack);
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
    wakeAt(std::max(actions.nextWake, parts_.loop.now() + betweenTicks_));
  if (actions.voterChange && *actions.voterChange) change(*actions.voterChange);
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
    parts_.loop.post([this, alive = lifetime_.watch(), id = proposal.id] {
      if (alive.expired()) return;
      controller_.onProposalDone(id, ProposalResult::Refused, now());
      wake();
    });
    return;
  }
  const bool byHand = std::holds_alternative<StartRebalance>(proposal.body) &&
                      std::get<StartRebalance>(proposal.body).trigger == RebalanceTrigger::Manual;
  CommandRequest request;
  if (byHand && manual_) {
    manual_->stage = ManualRebalance::Stage::Proposed;
    request = manual_->request;
  }
  const std::string command(commandName(proposal.body));
  parts_.log.debug("duty", {{"command", command}});
  parts_.coordinator.propose(
      std::move(proposal.body), std::move(request), parts_.loop.now() + kProposalLimit,
      [this, alive = lifetime_.watch(), id = proposal.id, term = term_, byHand, command](WriteResult result) {
        if (alive.expired() || term_ != term) return;
        if (result.fate == WriteResult::Fate::Applied && !result.outcome.applied())
          parts_.log.info("duty_refused", {{"reason", result.outcome.message}});
        else if (result.fate == WriteResult::Fate::NotDone && result.reason == Status::Invalid)
          parts_.log.error("duty_refused", {{"command", command}, {"reason", result.text}});
        if (byHand) endManual(dutyResultOf(result, parts_.coordinator.current().facts->id));
        controller_.onProposalDone(id, resultOf(result), now());
        wake();
      },
      Route::HereOnly);
}

void LeaderDuties::change(const VoterChange& change) {
  const ClusterState& state = parts_.coordinator.current();
  const bool votes = !parts_.consensus.quorumOutside();
  if (votes)
    parts_.log.info("voter_change", {{"node", state.nodeIdOf(change.member)}, {"why", change.reason}});
  else
    parts_.log.info("member_change", {{"node", state.nodeIdOf(change.member)}, {"why", change.reason}});
  const auto done = [this, alive = lifetime_.watch(), term = term_, votes](CallOutcome outcome) {
    if (alive.expired() || term_ != term) return;
    if (!outcome.ok() && !votes)
      parts_.log.info("member_change_refused",
                      {{"status", name(outcome.status)}, {"reason", whyNoVoterChange(outcome)}});
    else if (!outcome.ok())
      parts_.log.info("voter_change_refused",
                      {{"status", name(outcome.status)}, {"reason", whyNoVoterChange(outcome)}});
    controller_.onVoterChangeDone(resultOf(outcome), now());
    wake();
  };
  MemberChange out{ChangeKind::AddLearner, {change.member, {}, {}}};
  switch (change.kind) {
    case VoterChange::Kind::None: return;
    case VoterChange::Kind::TransferLeadership: return parts_.consensus.stepDown(change.member, done);
    case VoterChange::Kind::AddLearner:
      if (auto why = admission_.whyNoNewMember())
        return parts_.loop.post([done, why = *std::move(why)] {
          done({Status::Unavailable, 0, 0, {}, why});
        });
      if (const NodeRecord* node = state.findNode(change.member))
        out.peer = {change.member, node->spec.transportAddress, node->spec.transportKey};
      break;
    case VoterChange::Kind::Promote: out.kind = ChangeKind::Promote; break;
    case VoterChange::Kind::Demote: out.kind = ChangeKind::Demote; break;
    case VoterChange::Kind::Remove: out.kind = ChangeKind::Remove; break;
  }
  parts_.consensus.changeMembers(out, done);
}

void LeaderDuties::handle(const Duty& duty, MonotonicTime deadline, DutyAnswer answer) {
  if (!controller_.leads()) {
    parts_.loop.post([a = std::move(answer)]() mutable {
      a(Failure{Status::Unavailable, "the leader has just been elected"});
    });
    return;
  }
  if (const auto* join = std::get_if<JoinDuty>(&duty))
    admission_.join(*join, deadline, std::move(answer));
  else if (const auto* announcement = std::get_if<AnnounceDuty>(&duty))
    admission_.announce(*announcement, deadline, std::move(answer));
  else if (const auto* removal = std::get_if<RemoveDuty>(&duty))
    admission_.remove(*removal, deadline, std::move(answer));
  else if (const auto* transfer = std::get_if<TransferDuty>(&duty))
    admission_.transfer(*transfer, std::move(answer));
  else if (const auto* rebalance = std::get_if<RebalanceDuty>(&duty))
    startRebalance(*rebalance, std::move(answer));
  else if (const auto* finish = std::get_if<FinishUpgradeDuty>(&duty))
    admission_.finishUpgrade(*finish, deadline, std::move(answer));
  else if (const auto* renewal = std::get_if<RenewSessionDuty>(&duty))
    sessions_.renew(*renewal, deadline, std::move(answer));
  else if (const auto* lock = std::get_if<AcquireLockDuty>(&duty))
    sessions_.acquire(*lock, deadline, std::move(answer));
  else if (const auto* worker = std::get_if<RenewWorkerDuty>(&duty))
    groups_->renew(*worker, deadline, std::move(answer));
  else if (const auto* loads = std::get_if<GroupLoadsDuty>(&duty))
    groups_->tellLoads(*loads, std::move(answer));
  else
    preview(std::move(answer));
}

void LeaderDuties::noLeaderFor(const Duty& duty) {
  if (const auto* join = std::get_if<JoinDuty>(&duty)) admission_.tryMoved(*join);
}

void LeaderDuties::startRebalance(const RebalanceDuty& duty, DutyAnswer answer) {
  const ClusterState& state = parts_.coordinator.current();
  std::optional<Idempotency> key = idempotencyOf(duty, "rebalance");
  const bool sameAsPlanned =
      manual_ && key && manual_->request.idempotency && manual_->request.idempotency->key == key->key;
  std::optional<Result<DutyResult>> known;
  if (auto outcome = key ? outcomeOfRepeated(state, *key) : std::nullopt)
    known = dutyResultOf(WriteResult{WriteResult::Fate::Applied, *outcome, {}, {}}, state.facts->id);
  else if (sameAsPlanned && manual_->waiting.size() >= kMaxWaiting)
    known = Failure{Status::Unavailable, "too many wait for this rebalance"};
  else if (manual_ && !sameAsPlanned)
    known = Failure{Status::Conflict, "a rebalance by hand is being planned"};
  else if (!manual_ && state.rebalance)
    known = Failure{Status::Conflict, "a rebalance is under way"};
  else if (!manual_ && controller_.dryRun(now()).empty())
    known = Failure{Status::Conflict, "nothing to move"};
  if (known) {
    parts_.loop.post([a = std::move(answer), r = *std::move(known)]() mutable { a(std::move(r)); });
    return;
  }
  if (!manual_) {
    manual_.emplace(ManualRebalance{{std::move(key), duty.by}, parts_.loop.now() + kProposalLimit, {}, {}});
    controller_.requestRebalance();
    wake();
  }
  manual_->waiting.push_back(std::move(answer));
}

void LeaderDuties::endManual(const Result<DutyResult>& result) {
  if (!manual_) return;
  std::vector<DutyAnswer> waiting = std::move(manual_->waiting);
  manual_.reset();
  for (DutyAnswer& answer : waiting) answer(result);
}

void LeaderDuties::preview(DutyAnswer answer) {
  const RebalancePlan plan = controller_.dryRun(now());
  DutyResult result;
  result.moves = plan.moves;
  parts_.loop.post([a = std::move(answer), r = std::move(result)]() mutable { a(std::move(r)); });
}

}  // namespace clusterkit
