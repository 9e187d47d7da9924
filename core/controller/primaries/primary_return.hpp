// When to make the moves that change only a partition's primary.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <span>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"
#include "controller/primaries/steady_nodes.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit {

// Returns true if the move makes a pinned node the primary for the first time since the pin was set.
bool isForNewPin(const ClusterState& state, const Move& move);

// PrimaryReturn holds back moves that copy no data: those to a pinned node, and those that even out the
// primaries. A move is due once its new primary has been steady (see SteadyNodes) for `even_after`. A move
// for a new pin does not wait for that. Neither do the moves to a node whose followed service passes for the
// first time: like a node that joins, it gets its share at once.
//
// The class is pure: the caller passes the time. It is not thread-safe.
class PrimaryReturn {
 public:
  // Updates what is known about the nodes. Call it for every new state, with the nodes as placement sees
  // them. `lacking` is Ownership::lacking().
  void observe(const ClusterState& state, std::span<const PlacementNode> nodes, const CopyCounts& lacking,
               MonotonicTime now);
  // Replaces the wanted moves by those of `plan` that change a primary. The plan must be for the current map
  // and nodes, and must not add or remove any copy. It may be null.
  void want(std::shared_ptr<const RebalancePlan> plan);
  // Returns a command with the wanted moves that are due, or nothing if none is. When it returns a command,
  // it forgets the other moves too, because the resulting map gets a new plan.
  std::optional<StartRebalance> next(const ClusterState& state, MonotonicTime now);
  // Returns when next() may have a command even if nothing else changes, or MonotonicTime::max() for never.
  MonotonicTime nextWake() const { return nextCheckAt_; }
  // Returns true if each available one of `nodes` has been steady for `even_after`, and that is not off.
  bool trustsAll(const ClusterState& state, std::span<const PlacementNode> nodes, MonotonicTime now) const;

 private:
  MonotonicTime dueAt(const ClusterState& state, const Move& move) const;

  SteadyNodes steady_;
  // The first two sets have the nodes that lack the followed service, or a data hook. They move to the third
  // one when they get that, and stay there until they have their share.
  std::set<MemberId> withoutService_, withoutHook_, newcomers_;
  // A node is down and within its grace time. Only moves to pinned nodes are made meanwhile.
  bool someoneMayReturn_ = false;
  std::shared_ptr<const RebalancePlan> wanted_;
  MonotonicTime nextCheckAt_ = MonotonicTime::max();
};

}  // namespace clusterkit
