// Tests the options of a consensus plugin that has an engine but no probe. README.md has the steps.
#pragma once

#include <cstdint>
#include <stop_token>
#include <thread>

#include "base/call_outcome.hpp"
#include "config/chosen_plugins.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

// EngineTrial starts instances of the plugin on a trial log, which holds no data of the cluster. They touch
// neither the node's store nor its transport. Only one call may be under way at a time.
class EngineTrial {
 public:
  // `consensus` must outlive the object. `cluster` is 0 if it is unknown, and so is `maxMessage`, the size of
  // the transport's largest message.
  EngineTrial(const ChosenPlugin& consensus, ClusterId cluster, std::uint64_t maxMessage);

  // Checks that the plugin reaches its engine, and that no other log is there. It writes nothing, and blocks
  // for up to 15 s.
  CallOutcome inspect() const;
  // Also checks that this node can write, on a thread of its own, and leaves the trial log in the engine.
  // `done` runs on `loop`, and gets a ticket as that of ck_consensus_swap_1.
  void probe(EventLoop& loop, CallHandler done);
  // Ends a probe early. The destructor waits for it.
  void cancel() { thread_.request_stop(); }

 private:
  CallOutcome reserve(const ChosenPlugin& consensus, const std::stop_token& stop);

  const ChosenPlugin& consensus_;
  const ClusterId cluster_;
  const std::uint64_t maxMessage_;
  MemberId ledAs_;  // This node has written to the trial log that has this member.
  std::jthread thread_;
};

}  // namespace clusterkit
