// When partitions move: watches nodes against the map, plans, and walks a committed plan through the log.
//
// next() gives one command at a time; the caller asks again once it knows what became of that one and the
// state it led to. Everything that has to survive a change of leader is in the state; what is remembered here
// are times, which a new leader starts anew. Pure; one thread.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <vector>

#include "cluster/model/command.hpp"
#include "cluster/model/rebalance_policy.hpp"
#include "cluster/model/state.hpp"
#include "controller/liveness/flap_damping.hpp"
#include "controller/liveness/mass_failure_brake.hpp"
#include "controller/move_selection.hpp"
#include "controller/placement_view.hpp"
#include "controller/planning/assigned_map.hpp"
#include "controller/planning/failover_input.hpp"
#include "controller/planning/plan_input.hpp"
#include "controller/primaries/ownership.hpp"
#include "controller/primaries/primary_return.hpp"
#include "controller/probes/sink_pacer.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit {

// After a command that was refused, or whose fate is unknown.
inline constexpr Duration kRetryDelay = std::chrono::milliseconds(250);

// Removes the moves of partitions without an in-sync owner. They have nothing to copy, and would block all later plans.
// It also removes those that take a copy from a node which keepsCopies().
// With copy hooks, it applies adaptToHooks() and avoidLeftBehindData() to the others.
RebalancePlan withoutWaiting(const ClusterState& state, const RebalancePlan& plan);
// Returns false if withoutWaiting() would leave no move.
bool canMoveAny(const ClusterState& state, const RebalancePlan& plan);

class Rebalancer {
 public:
  // `own`: counts while the state has no policy. Without `plans`, next() computes a plan itself. With it, next() must be
  // called again when a plan that was missing is ready. The same holds for `failovers`.
  Rebalancer(const RebalancePolicy& own, PlanSource plans, FailoverSource failovers);

  // As after an election: all times start anew.
  void reset();
  // Every new state, in order. Nodes are looked at here, so call it before next().
  void observe(const ClusterState& state, const FlapDamping& damping, MonotonicTime now);
  // Plan with the next call of next(), whether anything changed or not; also levels primaries. Ignored while
  // a rebalance runs. It releases the brake.
  void requestManual() { manualRequested_ = true; }
  void withdrawManual() { manualRequested_ = false; }
  std::optional<CommandBody> next(const ClusterState& state, const FlapDamping& damping, MonotonicTime now);
  // Like next(), but only what cannot wait: a promotion.
  std::optional<CommandBody> nextUrgent(const ClusterState& state, const FlapDamping& damping,
                                        MonotonicTime now);
  // The last command was refused or its fate is unknown.
  void failed(MonotonicTime now);
  // The input of the plan that a manual rebalance would make now.
  PlanInput planInput(const ClusterState& state, const FlapDamping& damping, MonotonicTime now) const;
  // When next() may have more to say although nothing else happened.
  MonotonicTime nextWake(const FlapDamping& damping, MonotonicTime now) const;

  // Names the nodes that cannot renew their primary lease. They keep their copies, but not their primaries.
  // If it returns true, the set has changed, and the caller must call observe().
  bool setLagging(std::set<MemberId> nodes) { return std::exchange(lagging_, std::move(nodes)) != lagging_; }
  // Limits the moves that next() begins, until the next call.
  void setPace(const SinkPace& pace) { pace_ = pace; }
  const SinkPace& pace() const { return pace_; }
  // Returns true if only the brake keeps the copies of some node from being replaced.
  bool isBraking(MonotonicTime now) const;
  EntryLimit& entryLimit() { return entryLimit_; }
  const MassFailureBrake& brake() const { return brake_; }
  // Returns the promotions among `nodes`, or null while they are being computed.
  std::shared_ptr<const FailoverPlan> planFailover(const ClusterState& state,
                                                   std::vector<PlacementNode> nodes, MonotonicTime now) const;

 private:
  // What a plan depends on beside the map.
  struct Basis {
    std::vector<PlacementNode> nodes;
    std::uint32_t copies = 0;  // the replication factor
    LogIndex lastPin = {};     // a pin that is set again asks again
    ZonePriority zones = ZonePriority::Balance;
    std::size_t obstacles = 0;  // This changes when moves that had to wait may be possible.
    bool operator==(const Basis& other) const = default;
  };

  Basis servingOf(const ClusterState& state, Basis basis) const;
  void noteCancellation(const ClusterState& state);
  std::optional<CommandBody> promote(const ClusterState& state, MonotonicTime now);
  std::optional<CommandBody> advance(const ClusterState& state, MonotonicTime now);
  bool isHeldUpByHooks(MonotonicTime now) const;
  std::optional<StartRebalance> start(const ClusterState& state, MonotonicTime now);
  bool settled(const ClusterState& state, MonotonicTime now) const;

  RebalancePolicy own_;
  PlanSource plans_;
  FailoverSource failovers_;
  bool awaitsFailover_ = false;  // The last promote() did not get its plan.
  RebalancePolicy policy_;       // of the newest state
  Absences absences_;
  std::set<MemberId> lagging_;
  Ownership ownership_;
  AssignedMap assignedMap_;
  std::shared_ptr<const PartitionMap> assigned_;  // Plans start from this map.
  MassFailureBrake brake_;
  bool brakedOnlyOffline_ = false;
  std::optional<std::pair<bool, HandoffMode>> hookMode_;  // It decides which data hooks the nodes record.
  MonotonicTime hooksKnownAt_{};  // Until then, a node without a recorded hook keeps its primaries.
  std::size_t awaitedOwners_ = 0;
  MonotonicTime ownersAwaitedUntil_{};  // A plan before then would let the partitions of those begin empty.
  std::optional<Basis> basis_;
  Basis serving_;            // the same nodes as sources of copies
  Basis heirs_;              // as a promotion sees them: a node whose application fails is no heir
  MonotonicTime staleAt_{};  // when a grace or a hold ends, and with it the basis changes by itself
  MonotonicTime firstChangeAt_{}, lastChangeAt_{};
  std::shared_ptr<const PartitionMap> plannedOn_;  // planned on this basis and this map already
  std::optional<Epoch> promotedAtEpoch_;           // likewise, for promotions
  LogIndex lastFinished_;                          // plan of the last rebalance that was seen to end
  LogIndex abandonedPlan_;                         // cancelled by this object, to plan again
  std::optional<LogIndex> cancelledPlan_;          // an operator stopped it, and nothing has changed since
  std::map<PartitionId, MonotonicTime> handoffs_;  // This leader first saw each handoff at this time.
  PersistentMap<Handoff> seenHandoffs_;
  PrimaryReturn primaries_;
  MoveSelection selection_;
  MonotonicTime selectAt_{};
  SinkPace pace_;
  EntryLimit entryLimit_;
  bool continues_ = false;                   // The last rebalance has left moves to the next one.
  bool planWasEmpty_ = false;                // The last call of start() has found nothing to move.
  std::optional<MonotonicTime> outdatedAt_;  // The basis first changed after the last plan at this time.
  bool manualRequested_ = false;
  MonotonicTime notBefore_{};
};

}  // namespace clusterkit
