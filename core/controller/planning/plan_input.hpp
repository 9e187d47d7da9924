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
  std::shared_ptr<const PartitionMap> map;      // never null; compared by address
  const PlacementStrategy* strategy = nullptr;  // null: this version does not know it, and the plan is empty
  std::uint32_t replicationFactor = 0;
  std::vector<PlacementNode> nodes, serving;  // as for planRebalance()

  friend bool operator==(const PlanInput&, const PlanInput&) = default;
};

// This takes seconds for a large cluster.
inline RebalancePlan computePlan(const PlanInput& input) {
  if (input.strategy == nullptr) return {};
  return planRebalance(*input.map, input.nodes, *input.strategy, input.replicationFactor, input.serving);
}

// Returns the plan for an input, or null while that plan is still being computed.
using PlanSource = std::function<std::shared_ptr<const RebalancePlan>(PlanInput)>;

}  // namespace clusterkit
