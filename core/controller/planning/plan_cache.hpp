// Keeps a node's most recent rebalance plan, so that the leader's planner, explanations and simulations
// compute the plan for one input only once.
#pragma once

#include <memory>
#include <mutex>

#include "controller/planning/plan_input.hpp"

namespace clusterkit {

// PlanCache is thread-safe. No call waits for the computation of another thread, so two threads that ask for
// a new input at the same time both compute its plan.
class PlanCache {
 public:
  // Returns the kept plan if it is for this input. Otherwise it computes the plan on the calling thread,
  // which must not be a loop's, and keeps it.
  std::shared_ptr<const RebalancePlan> get(const PlanInput& input);
  // Acts as get(), but never replaces the kept plan. Use it for hypothetical inputs.
  std::shared_ptr<const RebalancePlan> getWithoutKeeping(const PlanInput& input) const;

 private:
  mutable std::mutex mutex_;
  PlanInput input_;
  std::shared_ptr<const RebalancePlan> plan_;
};

}  // namespace clusterkit
