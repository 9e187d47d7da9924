// Decides which calls of its two callbacks, merge and drop, one run of a program makes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/hook_reports.hpp"
#include "cluster/model/state.hpp"
#include "events/programs/hook_run.hpp"

namespace clusterkit {

inline constexpr std::size_t kMaxRunningCalls = 8;
// A primary with an older map may still send a write, which would create the dropped partition again.
inline constexpr Duration kLateWriteDelay = std::chrono::seconds(3);

// CallQueue has one job for each partition that needs any: an order to this node, which takes one merge per
// source, or a release, which takes one drop. Jobs follow from the state, so an order that is withdrawn
// cancels its call, and so does a partition that returns. A failed order is left to CopyLedger. A failed drop
// is repeated with a backoff.
//
// A library only starts the calls that exchange() lists, and cancels the others. A report or a response may
// be lost or repeated. The class is pure and not thread-safe, and its work grows with the changes of the
// state.
class CallQueue {
 public:
  CallQueue(MemberId self, std::string service) : self_(self), service_(std::move(service)) {}

  // Call it often enough that the history still has the releases since the last call. A missed one leaves its
  // data in place.
  void follow(const ClusterState& state, MonotonicTime now);
  // Takes the results in the report, and returns all calls that should be running now.
  std::vector<ProgramCall> exchange(const ClusterState& state, const CallsReport& report, MonotonicTime now);

  // A result stays until the state no longer has its order.
  const OrderResults& results() const { return results_; }
  const FailedCalls& failedDrops() const { return failedDrops_; }
  std::size_t pending() const { return jobs_.size() - results_.size(); }
  // Returns for how long jobs have been ready while no call has ended.
  Duration stalledFor(MonotonicTime now) const { return ready_.empty() ? Duration() : now - workedAt_; }

 private:
  struct Job {
    ProgramCall::Kind kind = ProgramCall::Kind::Merge;
    LogIndex index;       // This entry has given the order, or has released the partition.
    Owners sources = {};  // A merge has yet to read these.
    std::uint64_t ticket = 0;
    Duration backoff = kMinCopyBackoff;
  };

  void followOrder(const ClusterState& state, PartitionId partition, MonotonicTime now);
  void followReleases(const ClusterState& state, MonotonicTime now);
  bool hasReturned(const ClusterState& state, PartitionId partition) const;
  void add(PartitionId partition, Job job, MonotonicTime now);
  void enqueue(PartitionId partition, MonotonicTime now);
  void remove(PartitionId partition);
  void postpone(PartitionId partition, MonotonicTime until);

  ProgramCall callOf(const ClusterState& state, PartitionId partition) const;
  // Returns the partition of the call if that is the next one of a job that is ready.
  std::optional<PartitionId> wantedPartition(const ClusterState& state, const std::string& id) const;
  void finish(PartitionId partition, const std::optional<std::string>& error, MonotonicTime now);
  bool mayBegin(const ClusterState& state, PartitionId partition, LogIndex mapIndex, MonotonicTime now);

  const MemberId self_;
  const std::string service_;
  ClusterId cluster_;
  LogIndex trackedSince_;
  PersistentMap<CopiesRecord> records_;
  EventSeq nextEvent_;
  std::map<PartitionId, Job> jobs_;
  std::map<std::uint64_t, PartitionId> ready_;  // The keys are tickets, so the oldest job comes first.
  std::multimap<MonotonicTime, std::pair<PartitionId, std::uint64_t>> postponed_;
  std::uint64_t lastTicket_ = 0;
  OrderResults results_;
  FailedCalls failedDrops_;
  MonotonicTime workedAt_{};
};

}  // namespace clusterkit
