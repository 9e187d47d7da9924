// The leases of workers, as the leader counts them.
#pragma once

#include <string>
#include <vector>

#include "base/deadlines.hpp"
#include "base/lease_table.hpp"
#include "cluster/groups/group_change.hpp"
#include "cluster/groups/group_commands.hpp"
#include "cluster/groups/group_state.hpp"

namespace clusterkit {

// WorkerLeases knows when each worker's lease expires unless it is renewed, and when the grace time of each
// absent worker ends. After a change of leader, a lease may last longer, but never shorter.
//
// It exists for one term. It is pure: the caller passes the time. It is not thread-safe.
class WorkerLeases {
 public:
  // Gives every worker its full TTL or grace time. `state` must include all entries of earlier terms.
  WorkerLeases(const GroupState& state, MonotonicTime now);

  // Restarts or forgets a worker's lease when the worker joins or leaves. Other changes are ignored.
  void onChange(const GroupState& state, const GroupChange& change, MonotonicTime now);
  // Restarts the worker's TTL. Returns false if takeExpired() has already returned this lease.
  bool renew(const WorkerRecord& worker, MonotonicTime now);
  // Returns true if the report's run has left gracefully within the last 10 s. A request that the leave has
  // overtaken must not bring the run back.
  bool hasJustLeft(const ReportWorker& report, MonotonicTime now) const;

  // Returns the earliest deadline, or MonotonicTime::max() if there is none.
  MonotonicTime nextExpiry() const { return leases_.nextExpiry(); }
  // Returns the commands that end up to `most` expired leases, each only once. These can no longer be
  // renewed.
  std::vector<EndWorker> takeExpired(const GroupState& state, MonotonicTime now, std::size_t most);
  // Makes takeExpired() return the lease once more at `again`, because `end` may not have been committed.
  // Does nothing if the lease has ended after all, even if the worker's id has a new lease.
  void stillThere(const EndWorker& end, MonotonicTime again);

 private:
  void countFrom(const GroupState& state, const WorkerRecord& worker, MonotonicTime now);

  // The leases are keyed by workerKey().
  LeaseTable leases_;
  // This has the runs that have just left, keyed by workerKey() and run.
  Deadlines left_;
};

}  // namespace clusterkit
