// Tells the cluster which runs of this node's instances have appeared or have fallen silent.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/timer.hpp"
#include "services/agent/instance_returns.hpp"
#include "services/agent/instance_runs.hpp"
#include "services/agent/service_changes.hpp"

namespace clusterkit {

// RunReporter proposes the changes that InstanceRuns decides. It makes at most four proposals per second,
// however many runs report, because no rate limit applies to reports. A failed proposal is logged and
// repeated. Use and destroy the object on the loop of the checks.
class RunReporter {
 public:
  // All references must outlive the object.
  RunReporter(EventLoop& loop, const Coordinator& coordinator, Log& log, NodeId self,
              InstanceReturns::Propose propose);

  // Takes the changes of this node's instances. Also call it when the feature level has risen.
  void follow(const std::vector<ChangedService>& changes);
  // Records that `run` has reported to one of this node's TTL checks.
  void heard(const std::string& check, std::uint64_t run);

 private:
  void schedule();
  void proposeChanges();

  EventLoop& loop_;
  const Coordinator& coordinator_;
  Log& log_;
  const NodeId self_;
  const InstanceReturns::Propose propose_;
  InstanceRuns runs_;
  MonotonicTime notBefore_{};  // It is MonotonicTime::max() while a proposal is in flight.
  LoopTimer timer_;
};

}  // namespace clusterkit
