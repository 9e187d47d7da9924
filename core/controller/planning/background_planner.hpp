// Computes rebalance plans off the node loop.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "base/unique_function.hpp"
#include "controller/planning/plan_cache.hpp"
#include "runtime/background_work.hpp"

namespace clusterkit {

using SharedPlan = std::shared_ptr<const RebalancePlan>;

// BackgroundPlanner computes one plan at a time, and keeps the last plan while its input is unchanged.
//
// Call it on the node loop. Callbacks run on the loop, never inside a call, and not after this object is
// destroyed. The loop and the workers must outlive it.
class BackgroundPlanner {
 public:
  using Planned = UniqueFunction<void(const SharedPlan&)>;

  // `workers` is as for BackgroundWork. `onPlan` is called after each computation.
  BackgroundPlanner(EventLoop& loop, Workers* workers, Task onPlan);

  // Returns the plan for exactly this input. Otherwise it returns null and has the plan computed: ask again
  // after `onPlan`.
  std::shared_ptr<const RebalancePlan> find(PlanInput input);
  // Calls `planned` with the plan for this input or for a later one. It waits for at most two computations,
  // however fast the inputs change.
  void get(PlanInput input, Planned planned);
  // Runs other long work with a plan on the same thread, as BackgroundWork::run() does.
  void run(Task work, Task done);
  // Returns the number of get() and run() calls that wait for a computation.
  std::size_t waiting() const;
  // Returns the cache that all computations go through. Any thread may use it while this object exists.
  PlanCache& cache() const { return *cache_; }

 private:
  struct Request {
    PlanInput input;
    std::vector<Planned> waiting;
  };

  Request& requestFor(PlanInput input);
  void compute(const PlanInput& input);
  void finish(const std::shared_ptr<const RebalancePlan>& plan);

  // A computation shares the cache, because it may outlive this object.
  const std::shared_ptr<PlanCache> cache_ = std::make_shared<PlanCache>();
  BackgroundWork background_;
  LoopMailbox mailbox_;
  Task onPlan_;
  // `next_` is set only while `running_` is, and has the newest input that was asked for.
  std::optional<Request> running_, next_;
  std::size_t otherWork_ = 0;
  PlanInput cachedInput_;
  std::shared_ptr<const RebalancePlan> cachedPlan_;
};

}  // namespace clusterkit
