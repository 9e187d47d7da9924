#include "controller/rebalancer.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <set>
#include <unordered_map>
#include <utility>

#include "cluster/model/restored_owners.hpp"
#include "controller/cancellation.hpp"
#include "controller/first_policy.hpp"
#include "controller/left_behind_moves.hpp"

namespace clusterkit {

namespace {

// A stream of changes, or a node that does not get on with joining, holds a rebalance up no longer than this
// many delays.
constexpr int kMaxDelays = 5;
// The search for a move that can begin, or for a partition to promote, yields the loop for this long.
constexpr Duration kSelectionPause = std::chrono::milliseconds(20);
// After an upgrade or a change of the handoff mode, the nodes record their running data hooks one by one.
constexpr Duration kHookAdoptionTime = std::chrono::seconds(2);
// Checking this many promotions takes about 10 ms. The next command has the rest.
constexpr std::size_t kMaxPromotions = 16'384;

// Such a plan starts at once. One that only changes primaries waits for their nodes (primary_return.hpp).
bool movesCopies(const RebalancePlan& plan) {
  return std::any_of(plan.moves.begin(), plan.moves.end(),
                     [](const Move& move) { return !std::ranges::is_permutation(move.from, move.to); });
}

bool addsCopy(const Move& move) { return !move.added().empty(); }

struct Cause {
  RebalanceTrigger trigger = RebalanceTrigger::Manual;
  NodeId node;
};

// What made the plan necessary, as far as the map itself tells; so every leader names the same cause.
Cause causeOf(const ClusterState& state, const RebalancePlan& plan, std::span<const PlacementNode> nodes,
              const PartitionMap& assigned) {
  std::unordered_map<std::uint64_t, NodeStanding> standings;
  for (const PlacementNode& node : nodes) {
    const bool may = node.standing == NodeStanding::Available && node.weight > 0;
    if (may && !assigned.ownsAny(node.member)) return {RebalanceTrigger::NodeJoin, node.id};
    standings.emplace(node.member.value, node.standing);
  }
  // The only copy stays until there is another one, so a node that leaves may lose nothing yet.
  for (const Move& move : plan.moves) {
    for (const MemberId member : move.from) {
      const auto listed = standings.find(member.value);
      const bool goes = std::find(move.to.begin(), move.to.end(), member) == move.to.end();
      if (listed == standings.end() || listed->second == NodeStanding::Leaving ||
          (goes && listed->second != NodeStanding::Available)) {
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
  const bool leftNoCopies =
      before.trigger == RebalanceTrigger::Uneven ||
      (before.trigger == RebalanceTrigger::Pin && std::ranges::any_of(plan.moves, addsCopy));
  return leftNoCopies ? Cause{} : Cause{before.trigger, before.triggerNode};
}

bool hasStatus(const ClusterState& state, NodeStatus status) {
  for (const auto& entry : state.nodes) {
    if (entry.value->status == status) return true;
  }
  return false;
}

// NothingToCopy is true for the moves of partitions without an in-sync owner, and for those that would take the
// data from a node with a data hook while nothing tracks the new copy.
class NothingToCopy {
 public:
  explicit NothingToCopy(const ClusterState& state)
      : hasOneCopy_(state.facts->replicationFactor == 1), waits_(state.partitions->partitionCount()) {
    for (const auto& entry : state.nodes)
      if (keepsCopies(state, *entry.value))
        keepers_.emplace(entry.value->spec.member, isLive(entry.value->status));
    if (!(tracksStores(state) || state.tracksCopies) || state.health.partitionsOffline == 0) return;
    for (const auto& entry : state.copies) waits_[entry.value.partition.value] = entry.value.whole.empty();
    if (!waitsForOwners(state) && !state.tracksCopies) return;
    for (const auto& entry : state.nodes)
      if (const MemberId member = entry.value->spec.member; !state.canServe(member))
        for (const PartitionId partition : state.partitions->ownedBy(member))
          if (conditionOf(state, partition) == PartitionCondition::Offline) waits_[partition.value] = true;
  }

  bool operator()(const Move& move) const {
    const auto losesKeptCopy = [&](MemberId owner) {
      const auto keeper = keepers_.find(owner);
      // A single copy moves in two plans. The first still lists the old owner, but behind an empty primary.
      const bool isReplaced = hasOneCopy_ && move.from.size() == 1 && move.to.size() > 1;
      return keeper != keepers_.end() && (keeper->second || move.from.size() == 1) &&
             (isReplaced || std::ranges::count(move.to, owner) == 0);
    };
    return !move.from.empty() &&
           (waits_[move.partition.value] || std::ranges::any_of(move.from, losesKeptCopy));
  }

 private:
  bool hasOneCopy_;
  std::vector<bool> waits_;
  std::map<MemberId, bool> keepers_;  // The value says whether the node is up.
};

// NothingToCopy can change its mind although the nodes' standings and the map stay the same.
std::size_t countObstacles(const ClusterState& state) {
  std::size_t count = state.tracksCopies ? state.health.partitionsOffline : 0;
  for (const auto& entry : state.nodes) count += keepsCopies(state, *entry.value) ? 1 : 0;
  return count;
}

// Returns whether a node has failed, was removed or is about to exit, and only a new plan can replace its copies.
// `isOutdated` says that the nodes have changed since the running plan was made.
bool needsRepairPlan(const ClusterState& state, const Rebalance& running, bool isOutdated,
                     const std::function<bool(MemberId)>& isLost) {
  for (const auto& entry : state.nodes) {
    const MemberId member = entry.value->spec.member;
    // The last old owner of a partition is released only by the plan after the one that has moved it.
    const bool exits = entry.value->leaving && isLive(entry.value->status);
    const bool isDue = exits ? isOutdated || running.partitionsMoved > 0 : isOutdated && isLost(member);
    if (isDue && state.partitions->ownsAny(member)) return true;
  }
  for (const auto& entry : state.departed)
    if (entry.value.removedAt > running.plan) return state.health.partitionsUnderReplicated > 0;
  return false;
}

RebalancePlan withoutOwnedOnlyBy(const std::set<MemberId>& nodes, RebalancePlan plan) {
  std::erase_if(plan.moves, [&nodes](const Move& move) {
    return !move.from.empty() &&
           std::ranges::all_of(move.from, [&nodes](MemberId owner) { return nodes.contains(owner); });
  });
  return plan;
}

}  // namespace

RebalancePlan withoutWaiting(const ClusterState& state, const RebalancePlan& plan) {
  RebalancePlan rest;
  std::ranges::remove_copy_if(plan.moves, std::back_inserter(rest.moves), NothingToCopy(state));
  if (!usesHooks(state)) return rest;
  for (Move& move : rest.moves) adaptToHooks(state, move);
  avoidLeftBehindData(state, rest);
  return rest;
}

bool canMoveAny(const ClusterState& state, const RebalancePlan& plan) {
  const NothingToCopy waits(state);
  const bool hooks = usesHooks(state);
  return !std::ranges::all_of(
      plan.moves, [&](const Move& move) { return waits(move) || (hooks && waitsForAdoption(state, move)); });
}

// A node that is held back for flapping gets nothing new, but what only it has it must serve. One whose application fails
// does not serve.
Rebalancer::Basis Rebalancer::servingOf(const ClusterState& state, Basis basis) const {
  for (PlacementNode& node : basis.nodes) {
    const NodeRecord* known = state.findNode(node.member);
    const bool serves = known && isLive(known->status) && known->status != NodeStatus::Joining &&
                        !absences_.fails(node.member);
    node.heldBack = node.standing == NodeStanding::Absent && serves;
    if (node.heldBack) node.standing = NodeStanding::Leaving;
  }
  return basis;
}

// A cluster that was migrated from 0.1 has no policy at first, and only a policy can turn on the safe mode.
Rebalancer::Rebalancer(const RebalancePolicy& own, PlanSource plans, FailoverSource failovers)
    : own_(own), plans_(std::move(plans)), failovers_(std::move(failovers)), policy_(own) {
  if (own_.handoff == HandoffMode::Safe) policy_.handoff = HandoffMode::Acknowledged;
}

void Rebalancer::reset() { *this = Rebalancer(own_, plans_, failovers_); }

void Rebalancer::observe(const ClusterState& state, const FlapDamping& damping, MonotonicTime now) {
  if (state.rebalancePolicy) policy_ = *state.rebalancePolicy;
  absences_.observe(state, policy_.follow, now);
  noteCancellation(state);
  if (const std::size_t awaited = countAwaitedOwners(state);
      std::exchange(awaitedOwners_, awaited) != awaited)
    ownersAwaitedUntil_ = awaited > 0 ? now + kRestoredOwnersWait : MonotonicTime();
  ownership_.count(state);
  assigned_ = assignedMap_.update(state);
  brake_.observe(state, ownership_.copies(), now);
  const bool onlyOffline = brake_.holdsOnlyOffline();
  if (std::exchange(brakedOnlyOffline_, onlyOffline) != onlyOffline) plannedOn_.reset();
  Basis basis{placementNodes(state, absences_, damping, policy_.grace, now,
                             onlyOffline ? std::set<MemberId>() : brake_.held()),
              state.facts->replicationFactor, lastPinOf(state), zonePriorityOf(state), countObstacles(state)};
  for (PlacementNode& node : basis.nodes)
    if (lagging_.contains(node.member) && node.standing == NodeStanding::Available)
      node.standing = NodeStanding::Absent;
  selection_.observe(state);
  serving_ = servingOf(state, basis);
  const std::pair hookMode(recordsHooks(state), policy_.handoff);
  if (std::exchange(hookMode_, hookMode).value_or(hookMode) != hookMode)
    hooksKnownAt_ = now + kHookAdoptionTime;
  Basis heirs = serving_;
  for (PlacementNode& node : heirs.nodes)
    if (absences_.fails(node.member) || lagging_.contains(node.member) ||
        (now >= hooksKnownAt_ && lacksDataHook(*state.findNode(node.member))))
      node.standing = NodeStanding::Absent;
  if (!(heirs_ == heirs)) promotedAtEpoch_.reset();
  heirs_ = std::move(heirs);
  ownership_.examine(state, heirs_.nodes);
  primaries_.observe(state, basis.nodes, ownership_.lacking(), now);
  if (!basis_ || !(*basis_ == basis)) {
    // What an operator cancelled stays cancelled until something changes, also under the next leader.
    if (plannedOn_ || cancelledPlan_ || !basis_) firstChangeAt_ = now;
    if (basis_) cancelledPlan_.reset();
    lastChangeAt_ = now;
    outdatedAt_ = outdatedAt_.value_or(now);
    plannedOn_.reset();
    promotedAtEpoch_.reset();
    basis_ = std::move(basis);
  }
  staleAt_ = std::min({absences_.nextOverdue(policy_.grace, now), damping.nextRelease(now), brake_.until()});
  if (!ownership_.isCurrent()) staleAt_ = std::min(staleAt_, now + kSelectionPause);
  if (now < hooksKnownAt_) staleAt_ = std::min(staleAt_, hooksKnownAt_);

  if (state.tracksCopies) return;  // Its moves have no time limit.
  using Entry = PersistentMap<Handoff>::Entry;
  state.handoffs.forEachChangeSince(seenHandoffs_, [&](const Entry* before, const Entry* after) {
    if (after == nullptr)
      handoffs_.erase(before->value.partition);
    else if (before == nullptr || before->value.id != after->value.id)
      handoffs_[after->value.partition] = now;
  });
  seenHandoffs_ = state.handoffs;
}

bool Rebalancer::isBraking(MonotonicTime now) const {
  return std::ranges::any_of(brake_.held(),
                             [&](MemberId member) { return absences_.overdue(member, policy_.grace, now); });
}

// The order of the owners stops mattering once every survivor has had the time to finish its copies.
std::shared_ptr<const FailoverPlan> Rebalancer::planFailover(const ClusterState& state,
                                                             std::vector<PlacementNode> nodes,
                                                             MonotonicTime now) const {
  const Heir heir = !pace_.behind && primaries_.trustsAll(state, nodes, now) ? Heir::Even : heirOf(state);
  const FailoverInput input{state.partitions, std::move(nodes), heir};
  return failovers_ ? failovers_(input) : computeFailover(input);
}

void Rebalancer::noteCancellation(const ClusterState& state) {
  const auto& last = state.lastRebalance;
  if (!last || last->rebalance.plan == lastFinished_) return;
  lastFinished_ = last->rebalance.plan;
  cancelledPlan_.reset();
  const bool byOperator = last->outcome == RebalanceOutcome::Cancelled && lastFinished_ != abandonedPlan_;
  // PrimaryReturn finds the rest of its own plans again. A replaced plan's successor waits like any other.
  continues_ = lastFinished_ != abandonedPlan_ && last->outcome == RebalanceOutcome::Completed &&
               last->rebalance.partitionsDeferred > 0 &&
               last->rebalance.trigger != RebalanceTrigger::Uneven &&
               last->rebalance.trigger != RebalanceTrigger::Pin;
  if (byOperator && (basis_ || !hasChangedSince(state, *last))) cancelledPlan_ = lastFinished_;
}

std::optional<CommandBody> Rebalancer::next(const ClusterState& state, const FlapDamping& damping,
                                            MonotonicTime now) {
  if (!state.exists() || now < notBefore_) return std::nullopt;
  if (manualRequested_ && !state.rebalance && isBraking(now)) {
    brake_.release();
    observe(state, damping, now);
  }
  if (auto command = nextUrgent(state, damping, now)) return command;
  if (awaitsFailover_) return std::nullopt;
  if (state.rebalance) manualRequested_ = false;
  if (state.rebalance && !takesFurtherMoves(state)) return advance(state, now);
  std::optional<StartRebalance> command = start(state, now);
  // Clients wait for deferred moves, so they must learn that the next plan has turned out empty.
  if (const auto& last = state.lastRebalance; std::exchange(planWasEmpty_, false) && last &&
                                              !state.rebalance && last->rebalance.partitionsDeferred > 0)
    return ControlRebalance{last->rebalance.plan, ControlRebalance::Action::Cancel, true};
  if (!command) return std::nullopt;
  // The next plan makes the moves that do not fit.
  command->deferred += entryLimit_.trim(command->moves);
  return *std::move(command);
}

std::optional<CommandBody> Rebalancer::nextUrgent(const ClusterState& state, const FlapDamping& damping,
                                                  MonotonicTime now) {
  if (!state.exists() || now < notBefore_) return std::nullopt;
  if (now >= staleAt_) observe(state, damping, now);
  return promote(state, now);
}

void Rebalancer::failed(MonotonicTime now) {
  notBefore_ = now + kRetryDelay;
  plannedOn_.reset();
  promotedAtEpoch_.reset();
}

// The safety net under SetNodeStatus, which promotes in the same step whenever its guard holds. It also
// replaces the primaries whose followed service fails or is missing.
std::optional<CommandBody> Rebalancer::promote(const ClusterState& state, MonotonicTime now) {
  awaitsFailover_ = ownership_.needsPromotion() && promotedAtEpoch_ != state.mapEpoch();
  const auto plan = awaitsFailover_ ? planFailover(state, heirs_.nodes, now) : nullptr;
  if (!plan) return std::nullopt;
  awaitsFailover_ = false;
  promotedAtEpoch_ = plan->mapEpoch;
  PromoteReplicas command{state.mapEpoch(), {}};
  for (const Move& move : plan->moves) {
    // The map may have changed since the plan. With handoff = safe, a live owner may still be copying.
    if (!std::ranges::equal(move.from, state.partitions->ownersOf(move.partition))) continue;
    const MemberId successor = ownership_.successorAmong(state, move.partition, move.to);
    if (!successor) continue;
    Owners owners = move.to;
    const auto primary = std::ranges::find(owners, successor);
    std::rotate(owners.begin(), primary, std::next(primary));
    command.changes.push_back({move.partition, std::move(owners)});
    if (command.changes.size() == kMaxPromotions) break;
  }
  if (command.changes.empty()) {
    awaitsFailover_ = plan->mapEpoch != state.mapEpoch();  // The current map needs a plan of its own.
    if (awaitsFailover_) selectAt_ = now + kSelectionPause;
    return std::nullopt;
  }
  entryLimit_.trim(command.changes);
  return command;
}

// A hook's copy has no time limit. It only must not hold up the plan that a change of the nodes has made necessary.
bool Rebalancer::isHeldUpByHooks(MonotonicTime now) const {
  const auto isOverdue = [&](MonotonicTime since) { return now - since >= policy_.handoffTimeout; };
  return outdatedAt_ &&
         (handoffs_.empty() ? isOverdue(*outdatedAt_) : std::ranges::any_of(handoffs_, [&](const auto& item) {
           return isOverdue(item.second);
         }));
}

std::optional<CommandBody> Rebalancer::advance(const ClusterState& state, MonotonicTime now) {
  const Rebalance& running = *state.rebalance;
  const bool hooks = usesHooks(state);
  std::vector<PartitionId> overdue;
  for (const auto& [partition, since] : handoffs_) {
    // With handoff = safe the next plan would wait for the same copy, unless something else is to be done meanwhile.
    const bool inTheWay = !isSafe(state) || !state.pendingMoves.empty() || lastChangeAt_ > since;
    if (!hooks && inTheWay && now - since >= policy_.handoffTimeout) overdue.push_back(partition);
    if (overdue.size() == kMaxMovesPerEntry) break;
  }
  if (!overdue.empty()) return FinishHandoffs{running.plan, std::move(overdue)};
  if (running.phase == RebalancePhase::Paused) return std::nullopt;
  MoveSelection::Choice choice = selection_.next(state, policy_.maxMoves, pace_);
  const auto isLost = [&](MemberId member) {
    return absences_.overdue(member, policy_.grace, now) ||
           absences_.failsForLong(member, policy_.grace, now);
  };
  const bool awaitsCopies = pace_.orders && pace_.awaited && pace_.maxMoves > 0 && !selection_.hasUnseen();
  const bool isInTheWay =
      choice.moves.empty() &&
      (hooks ? isHeldUpByHooks(now)
             : awaitsCopies && needsRepairPlan(state, running, outdatedAt_.has_value(), isLost));
  if (choice.obsolete || isInTheWay) {
    if (state.tracksCopies && !state.handoffs.empty())
      plannedOn_.reset();  // The rebalance continues, and gets other moves in place of the pending ones.
    else
      abandonedPlan_ = running.plan;
    return ControlRebalance{running.plan, ControlRebalance::Action::Cancel, true};
  }
  if (!choice.moves.empty()) return BeginMoves{running.plan, std::move(choice.moves)};
  if (pace_.maxMoves > 0 && selection_.hasUnseen()) selectAt_ = now + kSelectionPause;
  return std::nullopt;
}

std::optional<StartRebalance> Rebalancer::start(const ClusterState& state, MonotonicTime now) {
  if (lacksPolicy(state)) return std::nullopt;  // it is under way and says how
  const bool manual = manualRequested_;
  if (!manual) {
    if (now < ownersAwaitedUntil_) return std::nullopt;
    if (cancelledPlan_ || !(continues_ || settled(state, now))) return std::nullopt;
    if (plannedOn_ && *plannedOn_ == *assigned_) return primaries_.next(state, now);
  }
  const PlacementStrategy* strategy = findPlacementStrategy(state.facts->strategy);
  if (!strategy) return std::nullopt;
  const PlanInput input{assigned_,     strategy,       state.facts->replicationFactor,
                        basis_->nodes, serving_.nodes, basis_->zones};
  auto computed = plans_ ? plans_(input) : std::make_shared<const RebalancePlan>(computePlan(input));
  if (!computed) return std::nullopt;
  manualRequested_ = false;
  cancelledPlan_.reset();
  plannedOn_ = assigned_;
  outdatedAt_.reset();
  if (usesHooks(state) || std::ranges::any_of(computed->moves, NothingToCopy(state)))
    computed = std::make_shared<const RebalancePlan>(withoutWaiting(state, *computed));
  if (brakedOnlyOffline_)
    computed = std::make_shared<const RebalancePlan>(withoutOwnedOnlyBy(brake_.held(), *computed));
  const RebalancePlan& plan = *computed;
  planWasEmpty_ = plan.empty();
  if (plan.empty()) continues_ = false;
  const bool waits = !manual && !continues_ && !movesCopies(plan);
  primaries_.want(waits ? computed : nullptr);
  if (waits) return primaries_.next(state, now);
  if (plan.empty()) return std::nullopt;
  const Cause cause = manual ? Cause{} : causeOf(state, plan, basis_->nodes, *assigned_);
  StartRebalance command{state.mapEpoch(), cause.trigger, cause.node, policy_.handoff,
                         entryLimit_.take(plan.moves)};
  command.deferred = static_cast<std::uint32_t>(plan.moves.size() - command.moves.size());
  return command;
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
  return {AssignedMap(assignedMap_).update(state),
          findPlacementStrategy(state.facts->strategy),
          copies,
          nodes,
          servingOf(state, {nodes, copies}).nodes,
          zonePriorityOf(state)};
}

MonotonicTime Rebalancer::nextWake(const FlapDamping& damping, MonotonicTime now) const {
  MonotonicTime wake = std::min(absences_.nextOverdue(policy_.grace, now), damping.nextRelease(now));
  const auto later = [&](MonotonicTime at) {
    if (at > now) wake = std::min(wake, at);
  };
  later(notBefore_);
  later(ownersAwaitedUntil_);
  if (outdatedAt_) later(*outdatedAt_ + policy_.handoffTimeout);
  later(selectAt_);
  later(staleAt_);
  later(brake_.until());
  later(primaries_.nextWake());
  later(lastChangeAt_ + policy_.delay);
  later(firstChangeAt_ + policy_.delay * kMaxDelays);
  for (const auto& [partition, since] : handoffs_) later(since + policy_.handoffTimeout);
  return wake;
}

}  // namespace clusterkit
