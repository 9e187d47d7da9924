// Replicates the outputs that this node's checks have changed without changing their status.
#pragma once

#include <functional>

#include "cluster/replication/coordinator.hpp"
#include "facade/cluster.hpp"
#include "runtime/log.hpp"
#include "runtime/timer.hpp"
#include "services/checks/check_schedule.hpp"

namespace clusterkit {

// OutputReporter proposes one batch of the schedule's outputs at a time, and pauses for 5 s after each, or
// 10 s after a failure. A change of status does not wait for them. Use the object on the loop of the checks.
class OutputReporter {
 public:
  // The callback must run on the loop of the checks, and not after the object's destruction.
  using Propose = std::function<void(CommandBody, facade::Callback<Outcome>)>;
  // All references must outlive the object.
  OutputReporter(EventLoop& loop, const Coordinator& coordinator, Log& log, CheckSchedule& schedule,
                 NodeId self, Propose propose);

  void look();  // Call this after the schedule has had new results.

 private:
  void proposeBatch();
  void onProposed(const facade::Answer<Outcome>& response);

  EventLoop& loop_;
  const Coordinator& coordinator_;
  Log& log_;
  CheckSchedule& schedule_;
  const NodeId self_;
  const Propose propose_;
  bool isProposing_ = false;
  MonotonicTime notBefore_{};  // The next proposal must not begin earlier.
  LoopTimer timer_{loop_, [this] { proposeBatch(); }};
};

}  // namespace clusterkit
