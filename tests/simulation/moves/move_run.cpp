#include "simulation/moves/move_run.hpp"

#include <ostream>

#include "simulation/moves/copy_progress.hpp"
#include "simulation/moves/move_nemesis.hpp"
#include "simulation/moves/move_operator.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

// A node that keeps failing is held back for up to five minutes.
constexpr Duration kRestTimeout = 10min;
constexpr Duration kMinRest = 600ms, kRestInterval = 200ms;
constexpr Duration kServiceTimeout = 20s;
// A fault that lasts beyond the second of these times must have been followed by a failover between the two.
constexpr Duration kFailoverFrom = 6s, kFailoverBy = 9s;

bool isHarmless(MoveFault fault) {
  return fault == MoveFault::None || fault == MoveFault::TransferLeader || fault == MoveFault::FailHooks ||
         fault == MoveFault::SlowHooks || fault == MoveFault::RunTool;
}

class MoveRun {
 public:
  MoveRun(const MovePlan& plan, Trace::Echo echo)
      : plan_(plan),
        cluster_(plan.cluster, echo),
        world_{plan, cluster_, Dice(plan.cluster.seed ^ 0x70726f67u)} {
    cluster_.oracle().onState = [this](MemberId member, ClusterObserver::Events events) {
      onState(cluster_.node(member)->coordinator().current(), events);
    };
  }

  SeedResult run(std::ostream& out) {
    rollOut();
    for (std::size_t round = 0; round < plan_.rounds && holds(); ++round) playRound();
    if (plan_.overlapsFaults && holds()) overlapFaults();
    if (plan_.overlapsFaults && holds()) sufferOutage();
    SeedResult result;
    result.seed = plan_.cluster.seed;
    result.violation = cluster_.verdict().violation();
    result.traceHash = cluster_.trace().hash();
    result.events = cluster_.scheduler().eventsRun();
    result.confirmed = invariants_.confirmations();
    result.moveFaults = nemesis_.injected();
    if (!result.violation) return result;
    result.violation->detail += " (" + plan_.describe() + "; " + phase_ + ")";
    cluster_.trace().printLast(out);
    return result;
  }

 private:
  bool holds() { return cluster_.verdict().holds(); }

  void onState(const ClusterState& state, ClusterObserver::Events events) {
    if (!state.exists() || state.appliedIndex <= newest_.appliedIndex) return;
    const ClusterState before = std::exchange(newest_, state);
    invariants_.onState(state, events);
    state.copies.forEachChangeSince(before.copies, [&](const auto* was, const auto* is) {
      const PartitionId partition = (is != nullptr ? is : was)->value.partition;
      if (cluster_.trace().echoes())
        world_.say({}, "copies", text(state.appliedIndex.value) + ": " + describeCopies(state, partition));
      if (stepsUntilFault_ > 0 && --stepsUntilFault_ == 0) aimedAt_ = partition;
    });
  }

  // Clients write from the first moment on.
  void rollOut() {
    fleet_.beginWrites();
    for (std::size_t node = 0; node < plan_.cluster.nodes; ++node) {
      operator_.join(plan_.startsDaemonsFirst ? 3s + world_.upTo(6s) : Duration());
      cluster_.runFor(100ms + world_.upTo(500ms));
    }
    awaitRest();
  }

  // Half of the faults are aimed at an owner of a partition that has just taken a step.
  void playRound() {
    Dice& dice = world_.dice;
    MoveFault fault = dice.pick(plan_.faults);
    invariants_.expectNoFailover(isHarmless(fault));
    if (!dice.oneIn(6)) operator_.changeSomething();
    aimedAt_.reset();
    stepsUntilFault_ = dice.oneIn(2) ? dice.between(1, 3 * plan_.cluster.facts.partitionCount) : 0;
    cluster_.runUntil([this] { return aimedAt_.has_value(); }, stepsUntilFault_ > 0 ? 8s : world_.upTo(6s));
    if (aimedAt_ && dice.oneIn(2)) cluster_.runFor(world_.upTo(dice.oneIn(2) ? plan_.maxCopyTime : 2100ms));
    const MemberId victim = chooseVictim();
    if (!isAllowed(fault, victim)) fault = MoveFault::None;
    const Duration duration = someDuration();
    phase_ = std::string(name(fault)) + " of member " + text(victim.value) + " at " +
             text(static_cast<std::uint64_t>(world_.now().time_since_epoch() / 1ms)) + " ms";
    const std::vector<PartitionId> replicated = partitionsInSyncWithout(victim);
    nemesis_.strike(fault, victim, duration);
    if (fault == MoveFault::LoseMachine) operator_.remove(victim, duration);
    // The cluster cannot see that a program is cut off from the other machines while it reaches its own node.
    if (duration > kFailoverBy && fault != MoveFault::CutOffProgram && !plan_.cluster.engine)
      awaitFailover(replicated);
    awaitRest();
    invariants_.expectNoFailover(false);
  }

  MemberId chooseVictim() {
    Owners owners = aimedAt_ ? assignedOwners(newest_, *aimedAt_) : fleet_.members();
    if (aimedAt_ && world_.dice.oneIn(2)) owners = {newest_.partitions->primaryOf(*aimedAt_)};
    const MemberId victim = world_.dice.pick(owners);
    return fleet_.isRetired(victim) ? world_.dice.pick(fleet_.members()) : victim;
  }

  // An only copy must keep its data. A tool is taken for a part of the application unless that runs beside
  // it, under the name that it has on most nodes.
  bool isAllowed(MoveFault fault, MemberId victim) {
    if (fault == MoveFault::LoseMachine) return !plan_.isDurable && operator_.canSpare(victim);
    StoreProgram* const program = world_.machines.at(victim).program;
    return fault != MoveFault::RunTool ||
           (program != nullptr && program->kit().isAdmitted() && !fleet_.hasRenamedAny());
  }

  // The limits lie around the time until a failure is noticed, and beyond the grace time.
  Duration someDuration() { return 1ms + world_.upTo(world_.dice.pick<Duration>({300ms, 4s, 4s, 25s})); }

  std::vector<PartitionId> partitionsInSyncWithout(MemberId member) const {
    std::vector<PartitionId> partitions;
    for (PartitionId partition(0); newest_.partitions->contains(partition); ++partition.value)
      if (std::ranges::any_of(assignedOwners(newest_, partition), [&](MemberId owner) {
            return owner != member && newest_.partitions->owns(owner, partition) &&
                   newest_.holdsLiveCopy(owner, partition) && newest_.facts->replicationFactor > 1;
          }))
        partitions.push_back(partition);
    return partitions;
  }

  void awaitFailover(std::vector<PartitionId> partitions) {
    cluster_.runFor(kFailoverFrom);
    const auto hasPrimary = [this](PartitionId partition) {
      return std::ranges::any_of(world_.machines, [partition](const auto& item) {
        return item.second.program != nullptr && item.second.program->kit().isPrimary(partition);
      });
    };
    const auto haveAll = [&] {
      std::erase_if(partitions, hasPrimary);
      return partitions.empty();
    };
    if (!cluster_.runUntil(haveAll, kFailoverBy - kFailoverFrom) && holds())
      cluster_.verdict().broken("PrimariesFailOver", describeCopies(newest_, partitions.front()));
  }

  void overlapFaults() {
    phase_ = "while faults overlap";
    invariants_.beginOverlap();
    operator_.changeSomething();
    const Duration pause = world_.dice.pick<Duration>({500ms, 2s, 5s});
    for (std::uint64_t left = world_.dice.between(2, 12); left > 0 && holds(); --left) {
      cluster_.runFor(world_.upTo(pause));
      const MoveFault fault = world_.dice.pick(plan_.faults);
      if (fault != MoveFault::LoseMachine && fault != MoveFault::RunTool)
        nemesis_.strike(fault, world_.dice.pick(fleet_.members()), someDuration());
    }
    awaitRest();
  }

  // After a power cut, some machines return only once all partitions that can serve without them do.
  void sufferOutage() {
    invariants_.beginOverlap();
    if (!world_.dice.oneIn(3)) {
      phase_ = "after an outage";
      if (world_.dice.oneIn(2)) operator_.changeSomething();
      cluster_.runFor(world_.upTo(5s));
      nemesis_.causeOutage();
    } else {
      phase_ = "after a power cut";
      cutPower(cluster_, fleet_);
      for (const MemberId member : fleet_.members()) {
        cluster_.start(member);
        fleet_.start(member);
      }
    }
    awaitRest();
  }

  std::string whatIsLeft() {
    if (!nemesis_.isCalm()) return "a fault lasts";
    const std::string left = whatIsUnfinished(world_, fleet_);
    return left.empty() && !operator_.isIdle() ? "the operator waits" : left;
  }

  // A program that has just lost its lease is found out a moment later, so the rest must last.
  void awaitRest() {
    const MonotonicTime deadline = world_.now() + kRestTimeout;
    for (Duration rested{}; rested < kMinRest && holds(); cluster_.runFor(kRestInterval)) {
      const std::string left = whatIsLeft();
      rested = left.empty() ? rested + kRestInterval : Duration();
      if (!left.empty() && world_.now() > deadline)
        cluster_.verdict().broken("Converges", "not within ten minutes: " + left);
    }
    if (!holds()) return;
    invariants_.endOverlap();
    invariants_.checkOwners(newest_);
    awaitService();
  }

  void awaitService() {
    std::vector<PartitionId> silent;
    for (PartitionId partition(0); newest_.partitions->contains(partition); ++partition.value) {
      fleet_.serves(partition);  // Only later writes count.
      silent.push_back(partition);
    }
    const auto allServe = [&] {
      std::erase_if(silent, [this](PartitionId partition) { return fleet_.serves(partition); });
      return silent.empty();
    };
    if (!cluster_.runUntil(allServe, kServiceTimeout) && holds())
      cluster_.verdict().broken("Converges",
                                "no write is confirmed: " + describeCopies(newest_, silent.front()));
  }

  const MovePlan& plan_;
  Cluster cluster_;
  MoveWorld world_;
  MoveInvariants invariants_{world_};
  ProgramFleet fleet_{world_, invariants_};
  MoveNemesis nemesis_{world_, fleet_};
  MoveOperator operator_{world_, fleet_};
  ClusterState newest_;
  std::string phase_ = "during the rollout";
  std::uint64_t stepsUntilFault_ = 0;
  std::optional<PartitionId> aimedAt_;
};

}  // namespace

SeedResult simulateMoves(std::uint64_t seed, std::ostream& out, Trace::Echo echo, Backend backend) {
  const MovePlan plan(seed, backend);
  return MoveRun(plan, echo).run(out);
}

}  // namespace clusterkit::sim
