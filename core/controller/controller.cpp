#include "controller/controller.hpp"

#include <algorithm>
#include <utility>

#include "controller/first_policy.hpp"
#include "controller/topology.hpp"

namespace clusterkit {

namespace {

// A removed node is probed no more, but votes until the consensus lets it go: what the leader hears of it there
// counts, as if it was the leader itself.
std::vector<MemberId> votersIn(const ConsensusView& consensus, const ClusterState& state) {
  std::vector<MemberId> voters;
  for (const ConsensusMember& m : consensus.members) {
    const bool removed = state.findNode(m.member) == nullptr;
    if (m.vote == Vote::Voter)
      voters.push_back(removed && m.contact == Contact::Heard ? consensus.leader : m.member);
  }
  return voters;
}

// A node that has left or was removed keeps its lease while it runs, and is probed no more: it counts as in votersIn().
std::vector<MemberId> leaseHoldersIn(const ConsensusView& consensus, const ClusterState& state) {
  if (!consensus.leaseHolders) return {};
  std::vector<MemberId> holders{consensus.leader};
  for (const ConsensusMember& m : consensus.members) {
    if (m.member == consensus.leader || std::ranges::count(*consensus.leaseHolders, m.member) == 0) continue;
    const NodeRecord* node = state.findNode(m.member);
    const bool probed = node != nullptr && node->status != NodeStatus::Left;
    holders.push_back(!probed && m.contact == Contact::Heard ? consensus.leader : m.member);
  }
  return holders;
}

}  // namespace

void Controller::Lane::done(ProposalResult result, MonotonicTime now) {
  busy = false;
  if (result != ProposalResult::Applied) notBefore = now + kRetryDelay;
}

Controller::Controller(NodeRun self, const ControllerOptions& options, PlanSource plans,
                       FailoverSource failovers)
    : self_(self),
      healthChecks_(options.healthChecks),
      detector_(self.member, options.health),
      primaryLease_(primaryLeaseFor(options.health.timeout)),
      damping_(options.damping),
      ownPolicy_(options.rebalance),
      rebalancer_(options.rebalance, std::move(plans), std::move(failovers)),
      levelRise_(options.finishUpgradeAfter) {}

void Controller::configure(const ControllerOptions& options, Now now) {
  healthChecks_ = options.healthChecks;
  detector_.configure(options.health, now.steady);
  primaryLease_ = primaryLeaseFor(options.health.timeout);
  levelRise_.configure(options.finishUpgradeAfter);
  if (leads_) watchNodes(state_, now.steady);
}

void Controller::onBecomeLeader(const ClusterState& state, ConsensusView consensus,
                                std::optional<MonotonicTime> heardAt, Now now) {
  onStepDown();
  leads_ = true;
  heardAt_ = heardAt;
  ledSince_ = now.steady;
  liveThen_.clear();
  for (const auto& entry : state.nodes)
    if (isLive(entry.value->status)) liveThen_[entry.value->spec.member] = entry.value->incarnation;
  state_ = topologyOf(state);
  votersAtRest_ = false;
  onConsensus(std::move(consensus));
  detector_.reset(now.steady);
  leases_ = {};
  settleTimer_ = {};
  damping_.clear();
  plan_ = LogIndex();
  runs_.clear();
  rebalancer_.reset();
  deadNodes_ = {};
  levelRise_.reset();
  clockSteps_ = {};
  clockSteps_.onState(state);
  watchNodes(state_, now.steady);
}

void Controller::onStepDown() {
  leads_ = false;
  // Answers to proposals of this term may still come; they name ids that no lane waits for.
  statusLane_ = rebalanceLane_ = settleLane_ = policyLane_ = levelLane_ = clockLane_ = voterLane_ = Lane{};
  downLanes_.clear();
  suspectLanes_.clear();
}

bool Controller::onState(const ClusterState& state, Now now) {
  if (!leads_) return false;
  clockSteps_.onState(state);
  if (sameTopology(state, state_)) return false;
  const ClusterState before = std::exchange(state_, topologyOf(state));
  votersAtRest_ = false;
  watchNodes(before, now.steady);
  return true;
}

void Controller::onConsensus(ConsensusView consensus) {
  if (consensus == consensus_) return;
  consensus_ = std::move(consensus);
  votersAtRest_ = false;
  nameWitnesses();
}

void Controller::nameWitnesses() {
  if (consensus_.quorumOutside)
    detector_.setLeaseHolders(leaseHoldersIn(consensus_, state_));
  else
    detector_.setVoters(votersIn(consensus_, state_));
}

void Controller::watchNodes(const ClusterState& before, MonotonicTime now) {
  std::vector<WatchedNode> watched;
  for (const auto& entry : state_.nodes) {
    const NodeRecord& node = *entry.value;
    const MemberId member = node.spec.member;
    if (healthChecks_ == HealthChecks::Enabled) watched.push_back({member, node.status, node.incarnation});
    const NodeRecord* old = before.findNode(member);
    if (!old || old == &node) continue;
    const bool wasLive = isLive(old->status);
    // Only a response after the undrain shows that the node still runs.
    if (healthChecks_ == HealthChecks::Disabled && node.status == NodeStatus::Down) runs_.erase(member);
    const bool anew = node.incarnation != old->incarnation;
    // A restart that nobody saw counts as a fall too: a process that crashes in a loop is no home for
    // partitions.
    if (wasLive && (anew || node.status == NodeStatus::Down)) damping_.wentDown(member, now);
    if (!anew) continue;
    const bool held = damping_.holds(member, now);
    damping_.cameBack(member, now);
    if (!held && damping_.holds(member, now)) heldBack_.push_back(member);
  }
  std::erase_if(runs_, [this](const auto& item) { return state_.findNode(item.first) == nullptr; });
  detector_.setNodes(watched, now);
  leases_.observe(state_, now);
  settleTimer_.observe(state_, now);
  nameWitnesses();
  rebalancer_.observe(state_, damping_, now);
}

void Controller::onProbeAnswered(MemberId node, std::uint64_t seq, std::uint64_t boot, Now now) {
  if (!leads_) return;
  leases_.setLinkBroken(node, false);
  Run& run = runs_[node];
  run.boot = boot;
  const NodeRecord* known = state_.findNode(node);
  if (known != nullptr && known->spec.boot == boot) run.seen = now.steady;
  detector_.probeAnswered(node, seq, now.steady);
}

void Controller::onIndirectAnswer(MemberId target, MemberId via, std::uint64_t seq, Reachability result,
                                  Now now) {
  if (leads_) detector_.indirectAnswer(target, via, seq, result, now.steady);
}

void Controller::onProposalDone(ProposalId id, ProposalResult result, Now now) {
  if (statusLane_.busy && statusLane_.id == id) statusLane_.done(result, now.steady);
  if (rebalanceLane_.busy && rebalanceLane_.id == id) {
    rebalanceLane_.done(result, now.steady);
    if (result != ProposalResult::Applied) rebalancer_.failed(now.steady);
  }
  for (Lane* lane : {&settleLane_, &policyLane_, &levelLane_, &clockLane_})
    if (lane->busy && lane->id == id) lane->done(result, now.steady);
  for (auto* lanes : {&downLanes_, &suspectLanes_})
    for (auto& [member, lane] : *lanes)
      if (lane.busy && lane.id == id) lane.done(result, now.steady);
}

void Controller::onVoterChangeDone(ProposalResult result, Now now) {
  if (voterLane_.busy) voterLane_.done(result, now.steady);
}

Actions Controller::onTick(Now now) {
  Actions actions;
  if (!leads_) return actions;
  actions.heldBack = std::exchange(heldBack_, {});
  for (DetectorOutput& output : detector_.tick(now.steady)) {
    if (const auto* probe = std::get_if<SendProbe>(&output)) actions.probes.push_back(*probe);
    if (const auto* ask = std::get_if<AskIndirect>(&output)) actions.inquiries.push_back(*ask);
    if (const auto* link = std::get_if<LinkChange>(&output)) actions.links.push_back(*link);
  }
  for (const LinkChange& link : actions.links)
    leases_.setLinkBroken(link.node, link.state == LinkChange::State::Broken);
  if (rebalancer_.setLagging(leases_.lagging(state_))) rebalancer_.observe(state_, damping_, now.steady);
  if (state_.exists()) {
    // Who lives is settled before anything moves: a plan made on stale news would only be refused.
    declareSuspects(now, actions);
    declareDowns(now, actions);
    deadNodes_.observe(state_, consensus_, now.steady);
    if (statusLane_.ready(now.steady)) {
      if (auto command = nextStatusChange(now)) propose(statusLane_, *std::move(command), actions);
    }
    if (rebalanceLane_.ready(now.steady) && !statusLane_.busy && !awaitsDown()) {
      if (auto command = nextOfRebalance(now)) propose(rebalanceLane_, *std::move(command), actions);
    }
    proposeRoutine(now, actions);
    if (!votersAtRest_ && voterLane_.ready(now.steady)) {
      VoterChange change = wantedVoterChange();
      voterReason_ = change.reason;
      if (change) {
        voterLane_.busy = true;
        actions.voterChange = std::move(change);
      } else {
        votersAtRest_ = true;
      }
    }
  }
  actions.nextWake = std::min({detector_.nextWake(), rebalancer_.nextWake(damping_, now.steady),
                               leases_.nextExpiry(primaryLease_, now.steady),
                               settleTimer_.nextWake(primaryLease_, now.steady)});
  if (levelLane_.ready(now.steady)) actions.nextWake = std::min(actions.nextWake, levelRise_.nextWake());
  const auto wakeFor = [&](const Lane& lane) {
    if (!lane.busy && lane.notBefore > now.steady)
      actions.nextWake = std::min(actions.nextWake, lane.notBefore);
  };
  for (const Lane* lane :
       {&statusLane_, &rebalanceLane_, &settleLane_, &policyLane_, &levelLane_, &voterLane_})
    wakeFor(*lane);
  for (const auto* lanes : {&downLanes_, &suspectLanes_})
    for (const auto& [member, lane] : *lanes) wakeFor(lane);
  return actions;
}

// These commands wait for no other one.
void Controller::proposeRoutine(Now now, Actions& actions) {
  if (settleLane_.ready(now.steady)) {
    if (auto command = settleTimer_.next(state_, primaryLease_, now.steady))
      propose(settleLane_, *std::move(command), actions);
    else if (auto report = leases_.nextUnlisting(state_))
      propose(settleLane_, *std::move(report), actions);
  }
  if (policyLane_.ready(now.steady)) {
    if (auto command = firstPolicy(state_, ownPolicy_)) propose(policyLane_, *std::move(command), actions);
  }
  if (levelLane_.ready(now.steady)) {
    if (auto command = levelRise_.next(state_, versionsAreSettled(), now.steady))
      propose(levelLane_, *command, actions);
  }
  if (clockLane_.ready(now.steady)) {
    if (auto command = clockSteps_.next(now)) propose(clockLane_, *command, actions);
  }
}

void Controller::propose(Lane& lane, CommandBody body, Actions& actions) {
  lastProposal_ = ProposalId(lastProposal_.value + 1);
  lane.busy = true;
  lane.id = lastProposal_;
  actions.proposals.push_back({lane.id, std::move(body)});
}

// A run that answers probes and is not the one that the state knows has not told its version yet.
bool Controller::versionsAreSettled() const {
  for (const auto& entry : state_.nodes) {
    const NodeRecord& node = *entry.value;
    const auto run = runs_.find(node.spec.member);
    if (node.status == NodeStatus::Down || (run != runs_.end() && run->second.boot != node.spec.boot))
      return false;
  }
  return true;
}

bool Controller::holdsBackReturn(MemberId node, Now now) const {
  return damping_.wouldHold(node, state_.isLiveMember(node), now.steady);
}

std::vector<HeldNode> Controller::heldNodes(Now now) const {
  std::vector<HeldNode> nodes;
  for (const auto& [member, until] : damping_.held(now.steady))
    if (state_.isLiveMember(member))
      nodes.push_back({member, std::chrono::round<std::chrono::seconds>(now.wall + (until - now.steady))});
  return nodes;
}

std::optional<MassFailure> Controller::massFailure(Now now) const {
  if (!leads_ || !rebalancer_.isBraking(now.steady)) return std::nullopt;
  const MassFailureBrake& brake = rebalancer_.brake();
  return MassFailure{{brake.held().begin(), brake.held().end()},
                     std::chrono::round<std::chrono::seconds>(now.wall + (brake.until() - now.steady))};
}

}  // namespace clusterkit
