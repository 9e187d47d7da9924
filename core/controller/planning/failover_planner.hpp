// Computes the promotions of a failover off the node loop.
#pragma once

#include <memory>

#include "controller/planning/failover_input.hpp"
#include "runtime/background_work.hpp"

namespace clusterkit {

// FailoverPlanner computes one plan at a time. It offers a plan only during `onPlan`, so the plan's map is
// never older than one computation.
//
// Call it on the node loop. `onPlan` runs on the loop, never inside a call, and not after this object is
// destroyed. The loop and the workers must outlive it.
class FailoverPlanner {
 public:
  // `workers` is as for BackgroundWork.
  FailoverPlanner(EventLoop& loop, Workers* workers, Task onPlan);

  // Acts as a FailoverSource. If it returns null, `onPlan` will be called, and should ask again.
  std::shared_ptr<const FailoverPlan> find(const FailoverInput& input);

 private:
  struct Job {
    FailoverInput input;
    std::shared_ptr<const FailoverPlan> plan;
  };

  void finish();

  BackgroundWork background_;
  Task onPlan_;
  std::shared_ptr<Job> running_, offered_;
};

}  // namespace clusterkit
