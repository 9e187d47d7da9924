// The one place that knows whether this node's writes and linearizable reads complete, and what they wait
// for. It samples the request paths, the store and the consensus status for the pure decisions in
// cluster/serving, sends the probes that these ask for, publishes the result and logs its changes.
//
// The coordinator owns it. Use it only on the node loop, except for the functions tagged [any]. Before
// start(), the node is neither serving nor stalled.
#pragma once

#include <atomic>
#include <functional>
#include <optional>

#include "cluster/replication/coordinator.hpp"
#include "cluster/replication/link_check.hpp"
#include "cluster/serving/disk_watch.hpp"
#include "cluster/serving/serving_status.hpp"
#include "cluster/serving/stall_detector.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// Returns a command of about this size that every version understands and refuses. It passes through the log
// and changes no record.
CommandBody writeProbe(std::size_t bytes);

class ServingMonitor {
 public:
  // All arguments must outlive this object.
  ServingMonitor(EventLoop& loop, Log& log, Coordinator& coordinator, StorePort& store,
                 const TransportPort& transport, const ReadPath& reads);
  ServingMonitor(const ServingMonitor&) = delete;
  ServingMonitor& operator=(const ServingMonitor&) = delete;

  // Starts the sampling. Call it once the consensus has been started.
  void start();
  // Stops the sampling and the probes. The last status remains.
  void stop();
  void roleChanged();
  // Sets the listener that is called whenever isStalled() becomes true, or reads stall in addition to writes.
  void onStall(std::function<void()> listener) { listener_ = std::move(listener); }

  // [any] These also report a stall while the node loop does not run.
  ServingStatus status() const;
  bool isStalled() const;  // This is cheap enough for every watcher at every change.

  // The leader's probes carry these two. commitWait() returns what this node's log waits for while it is the
  // leader. setConditions() records what the leader knows about all nodes.
  const std::optional<CommitWait>& commitWait() const { return commitWait_; }
  void setConditions(const NodeConditions& conditions) { conditions_ = conditions; }

 private:
  void assessLater();
  void assess();
  RequestSample sample(const ConsensusStatus* consensus) const;
  std::optional<Stall> stallOf(const StallVerdict& verdict, const ConsensusStatus* consensus,
                               bool slowDisk) const;
  void sendReadProbe();
  void sendWriteProbe();
  void publish(const ServingStatus& next);
  void logChanges(const ServingStatus& next);
  bool loopIsOverdue() const;

  EventLoop& loop_;
  Log& log_;
  Coordinator& coordinator_;
  StorePort& store_;
  const TransportPort& transport_;
  const ReadPath& reads_;
  LinkCheck links_;
  std::optional<StallDetector> detector_;  // It is set between start() and stop().
  DiskWatch disk_;
  NodeConditions conditions_;
  std::optional<CommitWait> commitWait_;
  std::size_t readProbes_ = 0, writeProbes_ = 0;  // These count the probes in progress.
  ServingStatus current_;
  MonotonicTime stalledAt_{};
  Published<ServingStatus> published_;
  std::atomic<bool> stalled_{false};
  // After this time the published status is out of date, which means that the loop has stopped running.
  std::atomic<MonotonicTime> validUntil_{MonotonicTime::max()};
  std::function<void()> listener_;
  LoopTimer timer_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
