// Places the partitions of one group that have failed, or that may be killing their workers.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "cluster/groups/group_commands.hpp"
#include "groups/worker_health.hpp"

namespace clusterkit {

class GroupView;

// PartitionRetries keeps troubled partitions out of the balancing, so that their comings and goings move
// nothing else. A failed partition is offered to one worker after the other, with growing pauses.
//
// When a worker dies soon after a grant, all its partitions are suspects. After three such deaths, a worker
// gets only half as many suspects at a time, and those that it survives are cleared. This bisection ends with
// one partition, which then counts as failed.
//
// It is pure: the caller passes the time. It is not thread-safe.
class PartitionRetries {
 public:
  // Blames the partitions of a worker whose lease has expired, and adds the conclusions to `end`. Call it
  // once for each expiry.
  void onExpiry(const GroupState& state, const WorkerRecord& worker, const WorkerHealth& health,
                EndWorker& end);
  // Brings the records up to date, and returns failed grants that now run steadily. Call it before each plan.
  std::vector<ReleasedGrant> review(const GroupState& state, const Group& group, const WorkerHealth& health,
                                    MonotonicTime now);
  // Returns whether place(), and not the balancing, chooses the partition's worker.
  bool isTroubled(const GroupPartition& partition) const;
  // Returns the assignments that are due. They use the capacity that the solved `view` has left.
  std::vector<PartitionAssignment> place(const GroupView& view, MonotonicTime now);
  // Returns whether the passing of time alone can change a conclusion.
  bool isWatching() const { return !records_.empty(); }

 private:
  struct Record {
    // The grant with `epoch` was first seen at `grantedAt`.
    LogIndex epoch;
    MonotonicTime grantedAt;
    std::uint32_t failures = 0, crashes = 0;
    MonotonicTime retryAt;
    Duration trial{};             // A worker that survives a suspect for this long clears it.
    Duration lasted{};            // The last failed grant had lasted this long, as far as this leader knows.
    std::set<std::string> tried;  // The partition has failed on these workers in the current round.
  };

  static void noteFailure(Record& record, const PartitionFailure& failure, MonotonicTime now);

  std::map<std::string, Record> records_;
  // These partitions have recovered lately. Only their grants are tracked, in case they just fail slowly.
  std::map<std::string, Record> recovered_;
  std::size_t maxSuspects_ = 1;  // One worker may hold this many suspects.
};

}  // namespace clusterkit
