// The foundation that all parts of a running node share.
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

// NodeBase owns the node loop, the worker threads, the metrics and the coordinator, and tracks whether the
// node has started or failed. Call its functions on the node loop, except for awaitStart().
class NodeBase {
 public:
  // Reports that the node cannot continue. It is called on the node loop, at most once. A failure during the
  // start is thrown by awaitStart() instead.
  using Ended = std::function<void(int exitCode, const std::string& reason)>;

  // `nodeLog` must outlive the object.
  NodeBase(Log& nodeLog, Ended ended);

  // Blocks until started() or fail() is called, and throws NodeFailure in the latter case. Call it once, and
  // not on the loop.
  void awaitStart() { start_.get_future().get(); }
  // Lets awaitStart() return.
  void started();
  // Fails the start if it is still under way. Otherwise logs the failure and calls `Ended`. Only the first
  // call of fail() or end() has an effect.
  void fail(int exitCode, const std::string& reason);
  // Calls `Ended` with exit code 0, for an end that is no fault, such as a removal from the cluster.
  void end(const std::string& reason);
  // Returns true once the start has succeeded or failed.
  bool hasStarted() const { return startResponded_; }
  // Returns true after fail() or end().
  bool hasFailed() const { return failed_; }
  bool isEnding() const { return failed_ || stopping; }

  Log& log;
  MetricsRegistry metrics;
  ThreadLoop loop;
  ThreadWorkers workers;
  // This worker does the host's own I/O in the data directory. It is separate, so that a hanging disk cannot
  // block the workers that resolve the names of peers.
  ThreadWorkers diskWorker{{.threads = 1, .queued = 1024}};
  // These are separate so that neither blocking work nor a long plan delays applying the log.
  OnDemandWorker applier{"ck-apply"}, planner{"ck-plan"};
  Coordinator coordinator;
  EventLines eventLines;
  // The thread that stops the node sets this flag, and the loop reads it.
  std::atomic<bool> stopping{false};

 private:
  const Ended ended_;
  std::promise<void> start_;
  bool startResponded_ = false;
  bool failed_ = false;
};

}  // namespace clusterkit
