#include "controller/planning/plan_cache.hpp"

namespace clusterkit {

std::shared_ptr<const RebalancePlan> PlanCache::get(const PlanInput& input) {
  auto plan = getWithoutKeeping(input);
  const std::lock_guard lock(mutex_);
  input_ = input;
  plan_ = plan;
  return plan;
}

std::shared_ptr<const RebalancePlan> PlanCache::getWithoutKeeping(const PlanInput& input) const {
  if (const std::lock_guard lock(mutex_); plan_ && input == input_) return plan_;
  return std::make_shared<const RebalancePlan>(computePlan(input));
}

}  // namespace clusterkit
