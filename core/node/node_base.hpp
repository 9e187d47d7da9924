// What all parts of a running node stand on: its loop, its workers, the replicated state, and the way to fail.
#pragma once

#include <atomic>
#include <functional>
#include <future>
#include <string>

#include "cluster/codec/event_lines.hpp"
#include "cluster/replication/coordinator.hpp"
#include "runtime/metrics_registry.hpp"
#include "runtime/on_demand_worker.hpp"
#include "runtime/thread_loop.hpp"
#include "runtime/workers.hpp"

namespace clusterkit {

class NodeBase {
 public:
  // Something that the node cannot go on after; on the node loop, at most once, after the start.
  using Ended = std::function<void(int exitCode, const std::string& reason)>;

  NodeBase(Log& nodeLog, Ended ended);  // the log outlives it

  // Blocks until started() or fail(). Throws NodeFailure. Once.
  void awaitStart() { start_.get_future().get(); }
  // [loop]
  void started();
  void fail(int exitCode, const std::string& reason);
  void end(const std::string& reason);  // without a fault
  bool hasStarted() const { return startAnswered_; }
  bool hasFailed() const { return failed_; }
  bool isEnding() const { return failed_ || stopping; }

  Log& log;
  MetricsRegistry metrics;
  ThreadLoop loop;
  ThreadWorkers workers;
  // Does the host's own I/O in the data directory. It is separate, so that a hanging disk cannot take the workers that
  // resolve the names of peers.
  ThreadWorkers diskWorker{{.threads = 1, .queued = 1024}};
  // These are separate so that neither blocking work nor a long plan delays applying the log.
  OnDemandWorker applier{"ck-apply"}, planner{"ck-plan"};
  Coordinator coordinator;
  EventLines eventLines;
  std::atomic<bool> stopping{false};  // set by the stopping thread, read on the loop

 private:
  const Ended ended_;
  std::promise<void> start_;
  bool startAnswered_ = false;
  bool failed_ = false;
};

}  // namespace clusterkit
