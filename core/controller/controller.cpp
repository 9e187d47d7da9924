#include "controller/controller.hpp"

#include <algorithm>

#include "cluster/model/services.hpp"
#include "controller/first_policy.hpp"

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

// The service whose health counts for ownership; empty: none does.
std::string followed(const ClusterState& state) {
  return state.rebalancePolicy ? state.rebalancePolicy->follow : std::string();
}

// All that the controller decides by. It keeps no more of a state until the next change, so that values and
// events that are long gone are not kept alive.
ClusterState topologyOf(const ClusterState& state) {
  ClusterState out;
  out.facts = state.facts;
  out.level = state.level;
  out.partitions = state.partitions;
  out.nodes = state.nodes;
  out.nodesByMember = state.nodesByMember;
  out.departed = state.departed;
  out.pendingMoves = state.pendingMoves;
  out.handoffs = state.handoffs;
  out.unproven = state.unproven;
  out.pins = state.pins;
  out.copies = state.copies;
  out.stores = state.stores;
  out.rebalance = state.rebalance;
  out.lastRebalance = state.lastRebalance;
  out.rebalancePolicy = state.rebalancePolicy;
  if (followed(state).empty()) return out;
  out.services = state.services;
  out.serviceIndex = state.serviceIndex;
  return out;
}

bool sameTopology(const ClusterState& a, const ClusterState& b) {
  return a.facts == b.facts && a.level == b.level && a.partitions == b.partitions &&
         a.nodes.hash() == b.nodes.hash() && a.pendingMoves.hash() == b.pendingMoves.hash() &&
         a.handoffs.hash() == b.handoffs.hash() && a.copies.hash() == b.copies.hash() &&
         a.stores.hash() == b.stores.hash() && a.unproven.hash() == b.unproven.hash() &&
         a.pins.hash() == b.pins.hash() && a.rebalance == b.rebalance && a.lastRebalance == b.lastRebalance &&
         a.rebalancePolicy == b.rebalancePolicy &&
         (followed(a).empty() || changedAt(a, followed(a)) == changedAt(b, followed(b)));
}

}  // namespace

void Controller::Lane::done(ProposalResult result, MonotonicTime now) {
  busy = false;
  if (result != ProposalResult::Applied) notBefore = now + kRetryDelay;
}

Controller::Controller(NodeRun self, const ControllerOptions& options, PlanSource plans)
    : self_(self),
      healthChecks_(options.healthChecks),
      detector_(self.member, options.health),
      damping_(options.damping),
      ownPolicy_(options.rebalance),
      rebalancer_(options.rebalance, std::move(plans)),
      levelRise_(options.finishUpgradeAfter) {}

void Controller::configure(const ControllerOptions& options, Now now) {
  healthChecks_ = options.healthChecks;
  detector_.configure(options.health, now.steady);
  levelRise_.configure(options.finishUpgradeAfter);
  if (leads_) watchNodes(state_, now.steady);
}

void Controller::onBecomeLeader(const ClusterState& state, ConsensusView consensus,
                                std::optional<MonotonicTime> heardAt, Now now) {
  onStepDown();
  leads_ = true;
  heardAt_ = heardAt;
  liveThen_.clear();
  for (const auto& entry : state.nodes)
    if (isLive(entry.value->status)) liveThen_[entry.value->spec.member] = entry.value->incarnation;
  state_ = topologyOf(state);
  votersAtRest_ = false;
  onConsensus(std::move(consensus));
  detector_.reset(now.steady);
  damping_.clear();
  plan_ = LogIndex();
  runs_.clear();
  rebalancer_.reset();
  levelRise_.reset();
  clockSteps_ = {};
  clockSteps_.onState(state);
  watchNodes(state_, now.steady);
}

void Controller::onStepDown() {
  leads_ = false;
  // Answers to proposals of this term may still come; they name ids that no lane waits for.
  statusLane_ = rebalanceLane_ = policyLane_ = levelLane_ = clockLane_ = voterLane_ = Lane{};
  downLanes_.clear();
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
  nameWitnesses();
  rebalancer_.observe(state_, damping_, now);
}

void Controller::onProbeAnswered(MemberId node, std::uint64_t seq, std::uint64_t boot, Now now) {
  if (!leads_) return;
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
  for (Lane* lane : {&policyLane_, &levelLane_, &clockLane_})
    if (lane->busy && lane->id == id) lane->done(result, now.steady);
  for (auto& [member, lane] : downLanes_)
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
  if (state_.exists()) {
    // Who lives is settled before anything moves: a plan made on stale news would only be refused.
    declareDowns(now, actions);
    if (statusLane_.ready(now.steady)) {
      if (auto command = nextStatusChange(now)) propose(statusLane_, *std::move(command), actions);
    }
    if (rebalanceLane_.ready(now.steady) && !statusLane_.busy && !awaitsDown()) {
      if (auto command = nextOfRebalance(now)) propose(rebalanceLane_, *std::move(command), actions);
    }
    if (policyLane_.ready(now.steady)) {
      if (auto command = firstPolicy(state_, ownPolicy_)) propose(policyLane_, *std::move(command), actions);
    }
    if (levelLane_.ready(now.steady)) {
      if (auto command = levelRise_.next(state_, versionsAreSettled(), now.steady))
        propose(levelLane_, *command, actions);
    }
    if (state_.level >= AdjustClock::since && clockLane_.ready(now.steady)) {
      if (auto command = clockSteps_.next(now)) propose(clockLane_, *command, actions);
    }
    if (!votersAtRest_ && voterLane_.ready(now.steady)) {
      VoterChange change = nextVoterChange(consensus_, state_, state_.facts->maxVoters);
      voterReason_ = change.reason;
      if (change) {
        voterLane_.busy = true;
        actions.voterChange = std::move(change);
      } else {
        votersAtRest_ = true;
      }
    }
  }
  actions.nextWake = std::min(detector_.nextWake(), rebalancer_.nextWake(damping_, now.steady));
  if (levelLane_.ready(now.steady)) actions.nextWake = std::min(actions.nextWake, levelRise_.nextWake());
  const auto wakeFor = [&](const Lane& lane) {
    if (!lane.busy && lane.notBefore > now.steady)
      actions.nextWake = std::min(actions.nextWake, lane.notBefore);
  };
  for (const Lane* lane : {&statusLane_, &rebalanceLane_, &policyLane_, &levelLane_, &voterLane_})
    wakeFor(*lane);
  for (const auto& [member, lane] : downLanes_) wakeFor(lane);
  return actions;
}

// A copy that nobody else takes over is taken from a live node when another holder has answered since the plan was
// made. One that had just died would have the only one, and nobody would know for a second or two.
std::optional<CommandBody> Controller::nextOfRebalance(Now now) {
  // The verdict is half a second away. It should find the loop free of plans, and the log free of moves.
  if (detector_.awaitsVerdict()) return rebalancer_.nextUrgent(state_, damping_, now.steady);
  auto command = rebalancer_.next(state_, damping_, now.steady);
  auto* begin = command ? std::get_if<BeginMoves>(&*command) : nullptr;
  if (begin == nullptr || healthChecks_ == HealthChecks::Disabled) return command;
  if (begin->plan != plan_) {
    plan_ = begin->plan;
    planSeenAt_ = now.steady;
  }
  std::erase_if(begin->partitions, [this](PartitionId p) { return restsWithTheSilent(p); });
  if (begin->partitions.empty()) return std::nullopt;  // the next answer to a probe asks again
  return command;
}

bool Controller::restsWithTheSilent(PartitionId partition) const {
  const OwnerChange* move = state_.pendingMoves.find(BigEndianKey(partition));
  if (move == nullptr) return false;
  const Owners& target = move->owners;
  const auto present = state_.partitions->ownersOf(partition);
  const auto holds = [&](MemberId member) {
    return std::find(present.begin(), present.end(), member) != present.end();
  };
  if (!std::all_of(target.begin(), target.end(), holds)) return false;  // a new owner copies it
  const bool given = std::any_of(present.begin(), present.end(), [&](MemberId member) {
    return state_.isLiveMember(member) && std::find(target.begin(), target.end(), member) == target.end();
  });
  const auto answers = [&](MemberId member) {
    const auto seen = detector_.lastSeen(member);
    return member == self_.member || (seen && *seen >= planSeenAt_);
  };
  return given && std::none_of(target.begin(), target.end(), answers);
}

void Controller::propose(Lane& lane, CommandBody body, Actions& actions) {
  lastProposal_ = ProposalId(lastProposal_.value + 1);
  lane.busy = true;
  lane.id = lastProposal_;
  actions.proposals.push_back({lane.id, std::move(body)});
}

// Partitions without a primary wait for these commands, so they wait for no other one. Below feature level 2 each is
// guarded by the map's epoch, and they go one at a time.
void Controller::declareDowns(Now now, Actions& actions) {
  const auto isDead = [this](const NodeRecord* node) {
    return node != nullptr && isLive(node->status) && seen(*node) == Verdict::Down &&
           !(node->status == NodeStatus::Draining && hasLeft(*node));
  };
  std::erase_if(downLanes_,
                [&](const auto& item) { return !item.second.busy && !isDead(state_.findNode(item.first)); });
  const bool onAnyMap = state_.level >= 2;
  const auto isBusy = [](const auto& item) { return item.second.busy; };
  std::optional<SetNodeStatus> planned;  // has the promotions for all dead nodes
  for (const auto& entry : state_.nodes) {
    const NodeRecord& node = *entry.value;
    if (!isDead(&node)) continue;
    const MemberId member = node.spec.member;
    Lane& lane = downLanes_[member];
    if (!lane.ready(now.steady) || (!onAnyMap && std::ranges::any_of(downLanes_, isBusy))) continue;
    if (!planned) planned = declareDown(node, now);
    SetNodeStatus down{member,
                       node.incarnation,
                       NodeStatus::Down,
                       lastSeenAt(member, now),
                       planned->promotions,
                       planned->mapEpoch,
                       onAnyMap};
    const auto isOfAnother = [&](const OwnerChange& change) {
      return state_.partitions->primaryOf(change.partition) != member;
    };
    if (onAnyMap) std::erase_if(down.promotions, isOfAnother);
    // Reports of hand-overs would refuse it again. Without promotions it has no guard; the rebalancer makes up for them.
    const bool wasRefused = lane.notBefore != MonotonicTime();
    if (!onAnyMap && wasRefused && state_.rebalance) down.promotions.clear();
    propose(lane, std::move(down), actions);
  }
}

bool Controller::awaitsDown() const { return !downLanes_.empty(); }

std::optional<CommandBody> Controller::nextStatusChange(Now now) const {
  for (const auto& entry : state_.nodes) {
    if (downLanes_.contains(entry.value->spec.member)) continue;
    if (auto change = statusChangeFor(*entry.value, now)) return change;
  }
  return std::nullopt;
}

std::optional<CommandBody> Controller::statusChangeFor(const NodeRecord& node, Now now) const {
  const auto become = [&](NodeStatus status) {
    const MemberId member = node.spec.member;
    return SetNodeStatus{member, node.incarnation, status, lastSeenAt(member, now), {}, Epoch()};
  };
  const Verdict verdict = seen(node);
  if (node.heldBack && isLive(node.status) && verdict == Verdict::Alive &&
      !damping_.holds(node.spec.member, now.steady))
    return ReadmitNode{node.spec.member, node.incarnation};
  switch (node.status) {
    case NodeStatus::Joining:
      if (verdict == Verdict::Alive && mayBecomeActive(node)) return become(NodeStatus::Active);
      return std::nullopt;
    case NodeStatus::Draining:
      if (hasLeft(node)) return become(NodeStatus::Left);
      [[fallthrough]];
    case NodeStatus::Active:
      if (verdict == Verdict::Suspect) return become(NodeStatus::Suspect);
      return std::nullopt;
    case NodeStatus::Suspect:
      if (verdict == Verdict::Alive) return become(NodeStatus::Active);
      return std::nullopt;
    case NodeStatus::Down:
      // It was cut off and not restarted: nobody but the leader knows that it is back, and it may lead itself
      // by now. A new run tells of itself.
      if (verdict == Verdict::Alive && isSameRun(node))
        return RejoinNode{node.spec, node.lastSeenAt, holdsBackReturn(node.spec.member, now)};
      return std::nullopt;
    case NodeStatus::Left: return std::nullopt;
  }
  return std::nullopt;
}

SetNodeStatus Controller::declareDown(const NodeRecord& node, Now now) const {
  const std::vector<MemberId> failing = nodesFailing(state_, followed(state_));
  std::vector<PlacementNode> nodes;
  for (const auto& entry : state_.nodes) {
    const NodeRecord& other = *entry.value;
    const bool lives = isLive(other.status) && other.spec.member != node.spec.member &&
                       seen(other) != Verdict::Down && other.status != NodeStatus::Joining &&
                       std::find(failing.begin(), failing.end(), other.spec.member) == failing.end();
    const bool leaves = other.drainRequested || other.status == NodeStatus::Draining;
    const NodeStanding standing = !lives   ? NodeStanding::Absent
                                  : leaves ? NodeStanding::Leaving
                                           : NodeStanding::Available;
    nodes.push_back({other.spec.member, other.spec.id, other.spec.zone, other.spec.weight, standing});
  }
  const RebalancePlan plan = promoteReplicas(*state_.partitions, nodes, heirOf(state_));
  const MemberId member = node.spec.member;
  return {member,           node.incarnation, NodeStatus::Down, lastSeenAt(member, now), plan.ownerChanges(),
          state_.mapEpoch()};
}

// The log of a learner has to be nearly complete before its node takes partitions over.
bool Controller::mayBecomeActive(const NodeRecord& node) const {
  const ConsensusMember* member = consensus_.find(node.spec.member);
  return node.spec.member == self_.member || (member && member->catchUp == CatchUp::CaughtUp);
}

// It owns nothing any more and no quorum needs it.
bool Controller::hasLeft(const NodeRecord& node) const {
  const MemberId id = node.spec.member;
  const ConsensusMember* member = consensus_.find(id);
  if (id == self_.member || (member && member->vote == Vote::Voter)) return false;
  return !state_.partitions->ownsAny(id);
}

bool Controller::isSameRun(const NodeRecord& node) const {
  if (node.spec.member == self_.member) return self_.of(node.spec);
  const auto run = runs_.find(node.spec.member);
  return run != runs_.end() && run->second.boot == node.spec.boot;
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

Verdict Controller::seen(const NodeRecord& node) const {
  if (node.spec.member == self_.member) return Verdict::Alive;
  // Without health checks nobody is ever suspected, and whoever announces itself is believed.
  if (healthChecks_ == HealthChecks::Disabled) {
    return node.status == NodeStatus::Down ? Verdict::Unknown : Verdict::Alive;
  }
  return detector_.verdictOf(node.spec.member);
}

// Of the run that the state knows: a new one answers probes before it is announced, and says nothing about
// how long the node was away.
WallTime Controller::lastSignOfLife(MemberId node, Now now) const {
  const auto run = runs_.find(node);
  if (run == runs_.end() || !run->second.seen) return seenEarlier(node, now);
  return now.wall - (now.steady - *run->second.seen);
}

WallTime Controller::lastSeenAt(MemberId member, Now now) const {
  const auto seen = detector_.lastSeen(member);
  return seen ? now.wall - (now.steady - *seen) : seenEarlier(member, now);
}

bool Controller::holdsBackReturn(MemberId node, Now now) const {
  return state_.level >= ReadmitNode::since &&
         damping_.wouldHold(node, state_.isLiveMember(node), now.steady);
}

std::vector<HeldNode> Controller::heldNodes(Now now) const {
  std::vector<HeldNode> nodes;
  for (const auto& [member, until] : damping_.held(now.steady))
    if (state_.isLiveMember(member))
      nodes.push_back({member, std::chrono::round<std::chrono::seconds>(now.wall + (until - now.steady))});
  return nodes;
}

// The leader before had all of them in sight, itself too.
WallTime Controller::seenEarlier(MemberId member, Now now) const {
  const NodeRecord* node = state_.findNode(member);
  const auto then = liveThen_.find(member);
  if (!heardAt_ || node == nullptr || then == liveThen_.end() || then->second != node->incarnation) return {};
  return now.wall - (now.steady - *heardAt_);
}

}  // namespace clusterkit
