// Everything that the promotions of a failover depend on. An input is a value that shares only the immutable
// partition map, so any thread may compute its plan.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "placement/plan_rebalance.hpp"

namespace clusterkit {

// These are the arguments of promoteReplicas(). The map is never null.
struct FailoverInput {
  std::shared_ptr<const PartitionMap> map;
  std::vector<PlacementNode> nodes;
  Heir heir = Heir::Even;
};

struct FailoverPlan {
  Epoch mapEpoch;  // The moves were computed on the map with this epoch.
  std::vector<Move> moves;
};

// Computes the plan on the calling thread, which takes too long for a loop if the map is large.
inline std::shared_ptr<const FailoverPlan> computeFailover(const FailoverInput& input) {
  return std::make_shared<const FailoverPlan>(
      FailoverPlan{input.map->epoch(), promoteReplicas(*input.map, input.nodes, input.heir).moves});
}

// Returns a plan for the input's nodes, or null while it is being computed. The plan may be for an earlier
// map, so that a failover also completes while the map keeps changing.
using FailoverSource = std::function<std::shared_ptr<const FailoverPlan>(const FailoverInput&)>;

}  // namespace clusterkit
