// Predicts what the leader will do next, and what delays it. The explanations of partitions and of nodes
// share this.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explain/explanation.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit::explain {

// Returns the wait for a leader, or nothing if a leader is known.
std::optional<Wait> waitForLeader(const Situation& situation);
// Returns the later of `since` and the last election, because a new leader restarts all timers.
WallTime countedFrom(const ClusterState& state, WallTime since);

class Forecast {
 public:
  // Plans the next rebalance on the caller's thread. `situation` must outlive this object.
  explicit Forecast(const Situation& situation);

  // Returns the cluster's policy, or the defaults until the first leader has committed one.
  const RebalancePolicy& policy() const { return policy_; }
  // Returns the next rebalance, which is empty while one is in progress.
  const RebalancePlan& plan() const { return plan_; }
  std::size_t nodesThatMayOwn() const;
  std::size_t zonesThatMayOwn() const;
  bool zonesOutrankShares() const;
  std::string shareOf(const NodeRecord& node) const;  // explains the size of the node's share

  // Returns what the node, or anything that needs it, waits for. Returns nothing if it is active and healthy.
  std::optional<Wait> troubleOf(const NodeRecord& node) const;
  // Explains why a move of plan() has not begun. `what` describes the move.
  Wait waitForPlan(const Move& move, const std::string& what) const;
  // Explains why a pending move of the rebalance in progress has not begun.
  Wait waitForTurn(const OwnerChange& move, const std::string& what) const;
  // Says that `subject` waits for the hook sink that the leader has named. Returns nothing if there is none.
  std::optional<Wait> waitForSink(const std::string& subject, std::optional<WallTime> since) const;

 private:
  bool graceIsOver(const NodeRecord& node) const;
  bool isCancelled() const;
  std::string preferenceFor(const NodeRecord& node) const;
  Wait waitForAbsent(const NodeRecord& node) const;
  Wait waitForPrimary(const Move& move, const std::string& what) const;

  const Situation& situation_;
  const ClusterState& state_;
  const RebalancePolicy policy_;
  std::vector<PlacementNode> nodes_;
  RebalancePlan plan_;
};

}  // namespace clusterkit::explain
