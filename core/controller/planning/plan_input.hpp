// Everything that a rebalance plan depends on. Equal inputs give equal plans.
//
// An input is a value that shares only the immutable partition map, so any thread may compute its plan.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "placement/plan_rebalance.hpp"

namespace clusterkit {

struct PlanInput {
  // The map is never null, and is compared by address.
  std::shared_ptr<const PartitionMap> map;
  // The strategy is null if this version does not know it. The plan is then empty.
  const PlacementStrategy* strategy = nullptr;
  std::uint32_t replicationFactor = 0;
  // These are the arguments of planRebalance() with the same names.
  std::vector<PlacementNode> nodes, serving;
  ZonePriority zonePriority = ZonePriority::Balance;

  friend bool operator==(const PlanInput&, const PlanInput&) = default;
};

// Computes the plan on the calling thread, which takes too long for a loop in a large cluster.
inline RebalancePlan computePlan(const PlanInput& input) {
  if (input.strategy == nullptr) return {};
  return planRebalance(*input.map, input.nodes, *input.strategy, input.replicationFactor, input.serving,
                       input.zonePriority);
}

// Returns the plan for an input, or null while that plan is still being computed.
using PlanSource = std::function<std::shared_ptr<const RebalancePlan>(PlanInput)>;

}  // namespace clusterkit
