#include "controller/planning/background_planner.hpp"

#include <utility>

namespace clusterkit {

BackgroundPlanner::BackgroundPlanner(EventLoop& loop, Workers* workers, Task onPlan)
    : background_(loop, workers), mailbox_(loop), onPlan_(std::move(onPlan)) {}

std::shared_ptr<const RebalancePlan> BackgroundPlanner::find(PlanInput input) {
  if (cachedPlan_ && input == cachedInput_) return cachedPlan_;
  requestFor(std::move(input));
  return nullptr;
}

void BackgroundPlanner::get(PlanInput input, Planned planned) {
  if (cachedPlan_ && input == cachedInput_)
    mailbox_.sender().post([plan = cachedPlan_, planned = std::move(planned)]() mutable { planned(plan); });
  else
    requestFor(std::move(input)).waiting.push_back(std::move(planned));
}

void BackgroundPlanner::run(Task work, Task done) {
  ++otherWork_;
  background_.run(std::move(work), [this, then = std::move(done)]() mutable {
    --otherWork_;
    then();
  });
}

std::size_t BackgroundPlanner::waiting() const {
  return otherWork_ + (running_ ? running_->waiting.size() : 0) + (next_ ? next_->waiting.size() : 0);
}

BackgroundPlanner::Request& BackgroundPlanner::requestFor(PlanInput input) {
  if (running_ && running_->input == input) return *running_;
  if (running_) {
    Request& next = next_ ? *next_ : next_.emplace();
    next.input = std::move(input);
    return next;
  }
  Request& request = running_.emplace(Request{std::move(input), {}});
  compute(request.input);
  return request;
}

void BackgroundPlanner::compute(const PlanInput& input) {
  const auto plan = std::make_shared<std::shared_ptr<const RebalancePlan>>();
  background_.run([plan, input, plans = cache_] { *plan = plans->get(input); },
                  [this, plan] { finish(*plan); });
}

void BackgroundPlanner::finish(const std::shared_ptr<const RebalancePlan>& plan) {
  Request done = std::exchange(running_, std::exchange(next_, std::nullopt)).value();
  if (running_) compute(running_->input);
  cachedInput_ = std::move(done.input);
  if (auto old = std::exchange(cachedPlan_, plan)) background_.destroy(std::move(old));
  for (Planned& planned : done.waiting) planned(plan);
  onPlan_();
}

}  // namespace clusterkit
