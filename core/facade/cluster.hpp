// All that a front end (the HTTP API, Consul's, the library) may ask of the node that it runs in. `node/` implements the
// interfaces; tests use fakes.
#pragma once

#include "controller/leader_requests.hpp"
#include "facade/local_node.hpp"
#include "facade/proposer.hpp"
#include "facade/state_reader.hpp"

namespace clusterkit::facade {

// What only the leader can do; leader_calls.hpp has a function for each kind. [any], and no call blocks.
class LeaderRequests {
 public:
  virtual ~LeaderRequests() = default;
  // The callback comes when this node has applied what the leader did, or the time is over.
  virtual void ask(Duty duty, MonotonicTime deadline, Callback<DutyResult> done) = 0;
};

// Front ends keep a reference to it.
struct Cluster {
  StateReader& reader;
  Proposer& proposer;
  LocalNode& local;
  LeaderRequests& leader;
};

}  // namespace clusterkit::facade
