// What the leader will do next, and what holds it up: the part that the explanations of partitions and nodes share.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explain/explanation.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit::explain {

// Nothing while a leader is known.
std::optional<Wait> waitForLeader(const Situation& situation);
// A new leader counts all times anew.
WallTime countedFrom(const ClusterState& state, WallTime since);

class Forecast {
 public:
  // `situation` outlives it.
  explicit Forecast(const Situation& situation);

  // Below feature level 1 these are the defaults, and the leader goes by its own file.
  const RebalancePolicy& policy() const { return policy_; }
  // The next rebalance; empty while one is under way.
  const RebalancePlan& plan() const { return plan_; }
  std::size_t nodesThatMayOwn() const;
  std::size_t zonesThatMayOwn() const;
  std::string shareOf(const NodeRecord& node) const;  // what decides how much it gets

  // What the node itself waits for, or whoever needs it; none: it is active and well.
  std::optional<Wait> troubleOf(const NodeRecord& node) const;
  // Why a move of plan() has not begun. `what` says the move.
  Wait waitForPlan(const Move& move, const std::string& what) const;
  // Why a pending move of the rebalance under way has not begun.
  Wait waitForTurn(const OwnerChange& move, const std::string& what) const;

 private:
  bool graceIsOver(const NodeRecord& node) const;
  bool isCancelled() const;
  Wait waitForAbsent(const NodeRecord& node) const;
  Wait waitForPrimary(const Move& move, const std::string& what) const;

  const Situation& situation_;
  const ClusterState& state_;
  const RebalancePolicy policy_;
  std::vector<PlacementNode> nodes_;
  RebalancePlan plan_;
};

}  // namespace clusterkit::explain
