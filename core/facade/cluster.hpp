// The interfaces through which a front end (the HTTP API, Consul's API, the embedded library) uses the node
// that it runs in. `node/` implements them, and tests use fakes.
#pragma once

#include "controller/leader_requests.hpp"
#include "facade/local_node.hpp"
#include "facade/proposer.hpp"
#include "facade/state_reader.hpp"

namespace clusterkit {
class PlanCache;
}

namespace clusterkit::facade {

// LeaderRequests runs operations that only the leader can perform. leader_calls.hpp has a function for each
// kind. Any thread may call it, and no call blocks.
class LeaderRequests {
 public:
  virtual ~LeaderRequests() = default;
  // Sends `duty` to the leader. `done` is called once this node has applied what the leader did, or at the
  // deadline.
  virtual void ask(Duty duty, MonotonicTime deadline, Callback<DutyResult> done) = 0;
};

// Cluster bundles the four interfaces. Front ends keep a reference to it, so it must outlive them.
struct Cluster {
  StateReader& reader;
  Proposer& proposer;
  LocalNode& local;
  LeaderRequests& leader;
  // This is the cache of the node's last rebalance plan. If it is null, callers compute their own.
  PlanCache* plans = nullptr;
};

}  // namespace clusterkit::facade
