// Finds out what has become of the orders to this node, and reports that to the cluster.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "events/programs/hook_run.hpp"

namespace clusterkit {

// An order reaches the hooks as a partition_change, and the callbacks through a CallQueue. It is finished
// when every run has returned from it without a failure. CopyLedger asks the cluster for a new order if a run
// has failed or may have missed it, so hooks of all kinds are retried alike, and always with the present
// sources. Every order is an event on all nodes, so failures are retried in small rounds with a backoff.
//
// It is pure and not thread-safe. The caller passes the time.
class CopyLedger {
 public:
  explicit CopyLedger(NodeRun self) : self_(self) {}

  // Call it for every state, with the events that have led to it.
  void onState(const ClusterState& state, std::span<const std::shared_ptr<const ClusterEvent>> events);
  // Returns what is to be reported, again and again until a state shows its effect. `runs` must be exactly
  // the runs that the state has for this node.
  std::optional<ReportCopies> next(const ClusterState& state, std::span<const HookRun> runs,
                                   MonotonicTime now);

 private:
  struct Order {
    LogIndex index;
    EventSeq seq;  // It is 0 if this run of the node has not seen the event.
    bool isRetry = false;
    std::string error = {};
  };

  void follow(const ClusterState& state, PartitionId partition, const CopiesRecord* record,
              const std::map<PartitionId, Order>& given);
  void judge(std::span<const HookRun> runs, MonotonicTime now);
  void judgeCallbacks(std::span<const HookRun> runs, MonotonicTime now);
  void conclude(PartitionId partition, std::optional<std::string> error, MonotonicTime now);
  void addFailures(const ClusterState& state, std::span<const HookRun> runs, MonotonicTime now,
                   ReportCopies& report);
  LogIndex verify(const ClusterState& state, std::span<const HookRun> runs, MonotonicTime now);

  const NodeRun self_;
  PersistentMap<CopiesRecord> records_;
  std::map<PartitionId, Order> orders_;
  // Each order is in one of the next five.
  std::map<EventSeq, PartitionId> waiting_, failed_;
  std::set<PartitionId> merging_;  // The hooks have returned from these, and the callbacks have yet to.
  std::set<PartitionId> copied_, missed_;
  std::optional<MonotonicTime> retryAt_;
  Duration backoff_ = kMinCopyBackoff;
  // The node is the primary of these, and other owners count as possibly in sync until it is known to work.
  std::set<PartitionId> unverified_;
  std::optional<std::pair<LogIndex, MonotonicTime>> verifyFrom_;
};

}  // namespace clusterkit
