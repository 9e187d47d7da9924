#include "controller/planning/failover_planner.hpp"

#include <utility>

namespace clusterkit {

FailoverPlanner::FailoverPlanner(EventLoop& loop, Workers* workers, Task onPlan)
    : background_(loop, workers), onPlan_(std::move(onPlan)) {}

std::shared_ptr<const FailoverPlan> FailoverPlanner::find(const FailoverInput& input) {
  if (offered_ && offered_->input.nodes == input.nodes && offered_->input.heir == input.heir)
    return offered_->plan;
  if (running_) return nullptr;
  running_ = std::make_shared<Job>(Job{input, nullptr});
  background_.run([job = running_] { job->plan = computeFailover(job->input); }, [this] { finish(); });
  return nullptr;
}

void FailoverPlanner::finish() {
  offered_ = std::exchange(running_, nullptr);
  onPlan_();
  background_.destroy(std::exchange(offered_, nullptr));
}

}  // namespace clusterkit
