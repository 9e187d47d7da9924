// Decides when the leader plans a group, and which command follows.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/deadlines.hpp"
#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"
#include "groups/group_view.hpp"
#include "groups/rolling_deploy.hpp"
#include "groups/small_groups.hpp"

namespace clusterkit {

// GroupPlanner produces three kinds of command: an assignment of partitions, the eviction of a worker that
// does not take up its grants, release or leave in time, and the end of the wait after a restore. Each group
// has at most one command in flight.
//
// It exists for one term. It is pure: the caller passes the time. It is not thread-safe.
class GroupPlanner {
 public:
  struct Decision {
    std::string group;
    CommandBody command;
    // The command moves this many partitions to relieve busy workers.
    std::size_t movesByLoad = 0;
    // The command evicts a worker because it does not acknowledge its grants.
    bool ignoresGrants = false;
  };

  // Makes every group due at `now`. `state` must include all entries of earlier terms.
  GroupPlanner(const ClusterState& state, MonotonicTime now);

  // Schedules a plan for the group that has changed, or forgets the group if it was deleted.
  void onChange(const ClusterState& state, const GroupChange& change, MonotonicTime now);
  // Records a worker's request, with the version of its grants that it has seen last.
  void onRenewal(const WorkerRecord& worker, std::optional<std::uint64_t> version, MonotonicTime now);
  // Records the expiry of a lease, and returns `end` with the conclusions from it. The call may be repeated.
  EndWorker onExpiry(const ClusterState& state, EndWorker end, MonotonicTime now);
  // Records a load that a worker has reported. It is ignored unless the worker holds the partition.
  void onLoad(const ClusterState& state, const WorkerRecord& worker, const std::string& partition,
              double load, MonotonicTime now);
  // Restarts the release timeout of the partitions that `report` releases. Call it before the report is
  // proposed, so that the worker is not evicted while the log accepts no writes.
  void onReport(const ReportWorker& report, MonotonicTime now);
  // Returns the loads of a group, or null if there is no such group.
  const LoadMeter* loadsOf(const std::string& group) const;

  // Returns when the next group is due, or MonotonicTime::max() if none is.
  MonotonicTime nextWake() const { return wakes_.next(); }
  // Plans one group that is due. Returns nothing if none is due, or if that group needs no command. The
  // caller must report the result of each decision with done().
  std::optional<Decision> decide(const ClusterState& state, MonotonicTime now);
  // Allows the group's next decision, after a pause if the command was not applied.
  void done(const std::string& group, bool applied, MonotonicTime now);

 private:
  // A release or a graceful leave that the leader is waiting for. Its timeout counts from `since`.
  struct Order {
    // This is the epoch of the grant to release, or the incarnation of the leaving worker.
    LogIndex epoch;
    MonotonicTime since;
    // This is the number of the last scan that found the order unfinished.
    std::uint64_t lastScan;
  };
  // What the leader keeps about one group.
  struct Memory {
    // A decision is waiting for done().
    bool busy = false;
    // A change of the group causes no plan before this time.
    MonotonicTime notBefore = {};
    // Workers have been joining since `firstJoin`. No held partition is moved before `joinsUntil`.
    MonotonicTime firstJoin = {}, joinsUntil = {};
    // Releases are keyed by partitionKey(), and leaves by the worker's id.
    std::map<std::string, Order> orders;
    // This counts the scans for overdue orders.
    std::uint64_t scans = 0;
    // Workers have joined since the last balancing.
    bool hasNewcomers = false;
    // The next plan waits for these evicted workers to join again.
    Deadlines rejoins;
    RollingDeploy deploy;
    WorkerHealth health;
    PartitionRetries retries;
    // These are the results of onExpiry() for the leases that are ending, by the worker's id.
    std::map<std::string, EndWorker> ends;
    LoadMeter loads;
    LoadPace pace;
    // The loads are next examined at this time.
    MonotonicTime nextLook = {};
    // The busiest worker has exceeded the tolerance, and is not yet down to half of it.
    bool relieving = false;
  };

  void wakeBy(const std::string& group, MonotonicTime when);
  std::optional<Decision> decide(const ClusterState& state, const Group& group, Memory& memory,
                                 MonotonicTime now);
  std::optional<ControlWorker> overdueWorker(const ClusterState& state, const Group& group, Memory& memory,
                                             MonotonicTime now);
  std::optional<AssignPartitions> reviewHealth(const ClusterState& state, const Group& group, Memory& memory,
                                               MonotonicTime now);
  std::optional<AssignPartitions> share(GroupView& view, const Group& group, Memory& memory,
                                        MonotonicTime now);
  std::optional<Decision> lookAtLoads(GroupView& view, const Group& group, Memory& memory, MonotonicTime now);

  // This node has led since this time.
  const MonotonicTime since_;
  std::map<std::string, Memory> memories_;
  SmallGroups smallGroups_;
  Deadlines wakes_;
};

}  // namespace clusterkit
