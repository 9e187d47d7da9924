// When the moves that only change a primary are made: those to a pinned node, and those that even the map out. Pure.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"
#include "controller/primaries/steady_nodes.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit {

// The move fulfils a pin that was never reached.
bool isForNewPin(const ClusterState& state, const Move& move);

class PrimaryReturn {
 public:
  // Every new state, with the nodes as placement sees them.
  void observe(const ClusterState& state, std::span<const PlacementNode> nodes, MonotonicTime now);
  // What placement wants for the present map and nodes. No move of it adds or removes a copy.
  void want(RebalancePlan plan);
  // The wanted moves whose time has come. The others are forgotten: the next map gets a plan of its own.
  std::optional<StartRebalance> next(const ClusterState& state, MonotonicTime now);
  // When next() may have more to say although nothing else happened.
  MonotonicTime nextWake() const { return lookAt_; }

 private:
  MonotonicTime dueAt(const ClusterState& state, const Move& move) const;

  SteadyNodes steady_;
  bool someoneMayReturn_ = false;  // a node is down within its grace time
  std::vector<Move> wanted_;
  MonotonicTime lookAt_ = MonotonicTime::max();
};

}  // namespace clusterkit
