#include "controller/rebalancer.hpp"

#include <algorithm>

#include "controller/cancellation.hpp"
#include "controller/first_policy.hpp"

namespace clusterkit {

namespace {

// A stream of changes, or a node that does not get on with joining, holds a rebalance up no longer than this
// many delays.
constexpr int kMaxDelays = 5;

// Such a plan starts at once. One that only changes primaries waits for their nodes (primary_return.hpp).
bool movesCopies(const RebalancePlan& plan) {
  return std::any_of(plan.moves.begin(), plan.moves.end(),
                     [](const Move& move) { return !move.added().empty() || !move.removed().empty(); });
}

struct Cause {
  RebalanceTrigger trigger = RebalanceTrigger::Manual;
  NodeId node;
};

// What made the plan necessary, as far as the map itself tells; so every leader names the same cause.
Cause causeOf(const ClusterState& state, const RebalancePlan& plan, std::span<const PlacementNode> nodes) {
  std::vector<MemberId> owners;
  for (const Owners& some : state.partitions->assignment())
    owners.insert(owners.end(), some.begin(), some.end());
  std::sort(owners.begin(), owners.end());
  const auto ownsSomething = [&](MemberId m) { return std::binary_search(owners.begin(), owners.end(), m); };
  for (const PlacementNode& node : nodes) {
    const bool may = node.standing == NodeStanding::Available && node.weight > 0;
    if (may && !ownsSomething(node.member)) return {RebalanceTrigger::NodeJoin, node.id};
  }
  // The only copy stays until there is another one, so a node that leaves may lose nothing yet.
  for (const Move& move : plan.moves) {
    for (const MemberId member : move.from) {
      const auto listed = std::find_if(nodes.begin(), nodes.end(),
                                       [&](const PlacementNode& n) { return n.member == member; });
      const bool goes = std::find(move.to.begin(), move.to.end(), member) == move.to.end();
      if (listed == nodes.end() || listed->standing == NodeStanding::Leaving ||
          (goes && listed->standing != NodeStanding::Available)) {
        return {RebalanceTrigger::NodeLeave, NodeId(state.nodeIdOf(member))};
      }
    }
  }
  for (const Move& move : plan.moves)
    if (isForNewPin(state, move)) return {RebalanceTrigger::Pin, NodeId(state.nodeIdOf(move.to.front()))};
  // Whoever was taken out since the last plan is in no owner list any more.
  const DepartedNode* gone = nullptr;
  for (const auto& entry : state.departed)
    if (gone == nullptr || entry.value.removedAt > gone->removedAt) gone = &entry.value;
  const LogIndex last = state.lastRebalance ? state.lastRebalance->rebalance.plan : LogIndex();
  if (gone != nullptr && gone->removedAt > last) return {RebalanceTrigger::NodeLeave, gone->id};
  if (state.facts->settingsVersion > last.value) return {};  // an operator wants more copies, or fewer
  // The same nodes as before: this one completes what the last one could not do at once.
  if (!state.lastRebalance) return {};
  const Rebalance& before = state.lastRebalance->rebalance;
  const bool leftNoCopies = before.trigger == RebalanceTrigger::Uneven ||
                            (before.trigger == RebalanceTrigger::Pin && plan.copiesMoved() > 0);
  return leftNoCopies ? Cause{} : Cause{before.trigger, before.triggerNode};
}

bool isNewOwner(const ClusterState& state, PartitionId partition, MemberId member) {
  return !state.partitions->owns(member, partition);
}

// A suspect recovers or goes down soon, and then the state drops its moves; a node that is drained never
// takes them.
enum class Readiness : std::uint8_t { Ready, Wait, Never };

Readiness readinessOf(const ClusterState& state, PartitionId partition, const Owners& target) {
  Readiness worst = Readiness::Ready;
  for (const MemberId member : target) {
    const NodeRecord* node = state.findNode(member);
    if (!node || isPlaceable(node->status) || !isNewOwner(state, partition, member)) continue;
    worst = std::max(worst, node->drainRequested ? Readiness::Never : Readiness::Wait);
  }
  return worst;
}

bool planIsObsolete(const ClusterState& state) {
  for (const auto& entry : state.pendingMoves) {
    if (readinessOf(state, entry.value.partition, entry.value.owners) == Readiness::Never) return true;
  }
  return false;
}

bool hasStatus(const ClusterState& state, NodeStatus status) {
  for (const auto& entry : state.nodes) {
    if (entry.value->status == status) return true;
  }
  return false;
}

// How many moves each node takes part in.
class Business {
 public:
  explicit Business(std::uint32_t limit) : limit_(limit) {}

  void add(const std::vector<MemberId>& participants) {
    for (const MemberId member : participants) ++moves_[member];
  }
  bool allows(const std::vector<MemberId>& participants) const {
    return std::none_of(participants.begin(), participants.end(), [&](MemberId member) {
      const auto found = moves_.find(member);
      return found != moves_.end() && found->second >= limit_;
    });
  }

 private:
  std::uint32_t limit_;
  std::map<MemberId, std::uint32_t> moves_;
};

// The nodes that copy, and the one that is copied from. Moves of roles alone are free.
std::vector<MemberId> participantsOf(const ClusterState& state, PartitionId partition, const Owners& target) {
  const auto present = state.partitions->ownersOf(partition);
  std::vector<MemberId> participants;
  for (const MemberId member : target) {
    if (isNewOwner(state, partition, member)) participants.push_back(member);
  }
  if (participants.empty()) return participants;
  for (const MemberId member : present) {
    const NodeRecord* node = state.findNode(member);
    if (!node || !isLive(node->status)) continue;
    participants.push_back(member);
    break;
  }
  return participants;
}

}  // namespace

RebalancePlan withoutWaiting(const ClusterState& state, RebalancePlan plan) {
  if (!tracksStores(state)) return plan;
  std::erase_if(plan.moves, [&state](const Move& move) {
    return !move.from.empty() && state.copiesOf(move.partition).whole().empty();
  });
  return plan;
}

// A node that is held back for flapping gets nothing new, but what only it has it must serve. One whose application fails
// does not serve.
Rebalancer::Basis Rebalancer::servingOf(const ClusterState& state, Basis basis) const {
  for (PlacementNode& node : basis.nodes) {
    const NodeRecord* known = state.findNode(node.member);
    const bool serves = known && isLive(known->status) && known->status != NodeStatus::Joining &&
                        !absences_.fails(node.member);
    if (node.standing == NodeStanding::Absent && serves) node.standing = NodeStanding::Leaving;
  }
  return basis;
}

// Without a policy in the state there may be nodes that do not know the word "safe".
Rebalancer::Rebalancer(const RebalancePolicy& own, PlanSource plans)
    : own_(own), plans_(std::move(plans)), policy_(own) {
  if (own_.handoff == HandoffMode::Safe) policy_.handoff = HandoffMode::Acknowledged;
}

void Rebalancer::reset() { *this = Rebalancer(own_, plans_); }

void Rebalancer::observe(const ClusterState& state, const FlapDamping& damping, MonotonicTime now) {
  if (state.rebalancePolicy) policy_ = *state.rebalancePolicy;
  absences_.observe(state, policy_.follow, now);
  noteCancellation(state);
  Basis basis{placementNodes(state, absences_, damping, policy_.grace, now), state.facts->replicationFactor,
              lastPinOf(state)};
  primaries_.observe(state, basis.nodes, now);
  nothingToBegin_ = false;
  serving_ = servingOf(state, basis);
  Basis heirs = serving_;
  for (PlacementNode& node : heirs.nodes)
    if (absences_.fails(node.member)) node.standing = NodeStanding::Absent;
  if (!(heirs_ == heirs)) promotedAtEpoch_.reset();
  heirs_ = std::move(heirs);
  if (!basis_ || !(*basis_ == basis)) {
    // What an operator cancelled stays cancelled until something changes, also under the next leader.
    if (doneAtEpoch_ || cancelledPlan_ || !basis_) firstChangeAt_ = now;
    if (basis_) cancelledPlan_.reset();
    lastChangeAt_ = now;
    doneAtEpoch_.reset();
    promotedAtEpoch_.reset();
    basis_ = std::move(basis);
  }
  staleAt_ = std::min(absences_.nextOverdue(policy_.grace, now), damping.nextRelease(now));

  std::map<PartitionId, RunningHandoff> running;
  for (const auto& entry : state.handoffs) {
    const Handoff& handoff = entry.value;
    const auto known = handoffs_.find(handoff.partition);
    const bool same = known != handoffs_.end() && known->second.id == handoff.id;
    running.emplace(handoff.partition, same ? known->second : RunningHandoff{handoff.id, now});
  }
  handoffs_ = std::move(running);
}

void Rebalancer::noteCancellation(const ClusterState& state) {
  const auto& last = state.lastRebalance;
  if (!last || last->rebalance.plan == lastFinished_) return;
  lastFinished_ = last->rebalance.plan;
  cancelledPlan_.reset();
  const bool byOperator = last->outcome == RebalanceOutcome::Cancelled && lastFinished_ != abandonedPlan_;
  if (byOperator && (basis_ || !hasChangedSince(state, *last))) cancelledPlan_ = lastFinished_;
}

std::optional<CommandBody> Rebalancer::next(const ClusterState& state, const FlapDamping& damping,
                                            MonotonicTime now) {
  if (!state.exists() || now < notBefore_) return std::nullopt;
  if (auto command = nextUrgent(state, damping, now)) return command;
  return state.rebalance ? advance(state, now) : start(state, now);
}

std::optional<CommandBody> Rebalancer::nextUrgent(const ClusterState& state, const FlapDamping& damping,
                                                  MonotonicTime now) {
  if (!state.exists() || now < notBefore_) return std::nullopt;
  if (now >= staleAt_) observe(state, damping, now);
  return promote(state);
}

void Rebalancer::failed(MonotonicTime now) {
  notBefore_ = now + kRetryDelay;
  doneAtEpoch_.reset();
  promotedAtEpoch_.reset();
}

// The safety net under SetNodeStatus, which promotes in the same step whenever its guard holds.
std::optional<CommandBody> Rebalancer::promote(const ClusterState& state) {
  if (promotedAtEpoch_ == state.mapEpoch()) return std::nullopt;
  promotedAtEpoch_ = state.mapEpoch();
  RebalancePlan plan = promoteReplicas(*state.partitions, heirs_.nodes, heirOf(state));
  // With handoff = safe a live owner may still copy.
  std::erase_if(plan.moves,
                [&state](const Move& move) { return !state.holdsLiveCopy(move.to.front(), move.partition); });
  if (plan.empty()) return std::nullopt;
  return PromoteReplicas{state.mapEpoch(), plan.ownerChanges()};
}

std::optional<CommandBody> Rebalancer::advance(const ClusterState& state, MonotonicTime now) {
  manualRequested_ = false;
  const Rebalance& running = *state.rebalance;
  std::vector<PartitionId> overdue;
  for (const auto& [partition, handoff] : handoffs_) {
    // With handoff = safe the next plan would wait for the same copy, unless something else is to be done meanwhile.
    const bool inTheWay = !isSafe(state) || !state.pendingMoves.empty() || lastChangeAt_ > handoff.since;
    if (inTheWay && now - handoff.since >= policy_.handoffTimeout) overdue.push_back(partition);
  }
  if (!overdue.empty()) return FinishHandoffs{running.plan, std::move(overdue)};
  if (running.phase == RebalancePhase::Paused || nothingToBegin_) return std::nullopt;
  if (planIsObsolete(state)) {
    abandonedPlan_ = running.plan;
    return ControlRebalance{running.plan, ControlRebalance::Action::Cancel};
  }
  std::vector<PartitionId> moves = movesToBegin(state);
  nothingToBegin_ = moves.empty();
  if (nothingToBegin_) return std::nullopt;
  return BeginMoves{running.plan, std::move(moves)};
}

std::vector<PartitionId> Rebalancer::movesToBegin(const ClusterState& state) const {
  Business business(policy_.maxMoves);
  for (const auto& entry : state.handoffs) {
    business.add(isSafe(state) ? entry.value.waiting
                               : participantsOf(state, entry.value.partition, entry.value.target));
  }
  std::vector<PartitionId> chosen;
  for (const auto& entry : state.pendingMoves) {
    const auto& [partition, owners] = entry.value;
    const auto participants = participantsOf(state, partition, owners);
    if (readinessOf(state, partition, owners) != Readiness::Ready || !business.allows(participants)) continue;
    business.add(participants);
    chosen.push_back(partition);
  }
  return chosen;
}

std::optional<CommandBody> Rebalancer::start(const ClusterState& state, MonotonicTime now) {
  if (lacksPolicy(state)) return std::nullopt;  // it is under way and says how
  const bool manual = manualRequested_;
  if (!manual) {
    if (cancelledPlan_ || !settled(state, now)) return std::nullopt;
    if (doneAtEpoch_ == state.mapEpoch()) return primaries_.next(state, now);
  }
  const PlacementStrategy* strategy = findPlacementStrategy(state.facts->strategy);
  if (!strategy) return std::nullopt;
  const PlanInput input{state.partitions, strategy, state.facts->replicationFactor, basis_->nodes,
                        serving_.nodes};
  const auto computed = plans_ ? plans_(input) : std::make_shared<const RebalancePlan>(computePlan(input));
  if (!computed) return std::nullopt;
  manualRequested_ = false;
  cancelledPlan_.reset();
  doneAtEpoch_ = state.mapEpoch();
  const RebalancePlan plan = withoutWaiting(state, *computed);
  const bool waits = !manual && !movesCopies(plan);
  primaries_.want(waits ? plan : RebalancePlan());
  if (waits) return primaries_.next(state, now);
  if (plan.empty()) return std::nullopt;
  const Cause cause = manual ? Cause{} : causeOf(state, plan, basis_->nodes);
  return StartRebalance{state.mapEpoch(), cause.trigger, cause.node, policy_.handoff, plan.ownerChanges()};
}

// Quiet for the delay, nobody under suspicion, and nobody about to become active; but not for ever.
bool Rebalancer::settled(const ClusterState& state, MonotonicTime now) const {
  if (now - firstChangeAt_ >= policy_.grace) return true;
  if (hasStatus(state, NodeStatus::Suspect)) return false;
  if (now - firstChangeAt_ >= policy_.delay * kMaxDelays) return true;
  return now - lastChangeAt_ >= policy_.delay && !hasStatus(state, NodeStatus::Joining);
}

PlanInput Rebalancer::planInput(const ClusterState& state, const FlapDamping& damping,
                                MonotonicTime now) const {
  const std::uint32_t copies = state.facts->replicationFactor;
  const auto nodes = placementNodes(state, absences_, damping, policy_.grace, now);
  return {state.partitions, findPlacementStrategy(state.facts->strategy), copies, nodes,
          servingOf(state, {nodes, copies}).nodes};
}

MonotonicTime Rebalancer::nextWake(const FlapDamping& damping, MonotonicTime now) const {
  MonotonicTime wake = std::min(absences_.nextOverdue(policy_.grace, now), damping.nextRelease(now));
  const auto later = [&](MonotonicTime at) {
    if (at > now) wake = std::min(wake, at);
  };
  later(notBefore_);
  later(primaries_.nextWake());
  later(lastChangeAt_ + policy_.delay);
  later(firstChangeAt_ + policy_.delay * kMaxDelays);
  for (const auto& [partition, handoff] : handoffs_) later(handoff.since + policy_.handoffTimeout);
  return wake;
}

}  // namespace clusterkit
