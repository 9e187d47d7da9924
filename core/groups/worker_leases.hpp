// The leader's clock over workers: when each lease ends unless it is renewed, and when each grace time does.
// A lease may last longer after a change of the leader, never shorter.
#pragma once

#include <string>
#include <vector>

#include "base/deadlines.hpp"
#include "base/lease_table.hpp"
#include "cluster/groups/group_change.hpp"
#include "cluster/groups/group_commands.hpp"
#include "cluster/groups/group_state.hpp"

namespace clusterkit {

class WorkerLeases {
 public:
  // Everything of earlier terms is applied.
  WorkerLeases(const GroupState& state, MonotonicTime now);

  void onChange(const GroupState& state, const GroupChange& change, MonotonicTime now);
  // False: its end is under way.
  bool renew(const WorkerRecord& worker, MonotonicTime now);
  // A request that a graceful leave has overtaken must not bring the run back.
  bool hasJustLeft(const ReportWorker& report, MonotonicTime now) const;

  MonotonicTime nextExpiry() const { return leases_.nextExpiry(); }
  // The workers whose time is up, each once. From now on they are not renewed any more.
  std::vector<EndWorker> takeExpired(const GroupState& state, MonotonicTime now, std::size_t most);
  // The end was not committed, or nobody knows: it is to be proposed again.
  void stillThere(const EndWorker& end, MonotonicTime again);

 private:
  void countFrom(const GroupState& state, const WorkerRecord& worker, MonotonicTime now);

  LeaseTable leases_;  // by workerKey()
  Deadlines left_;     // by workerKey() and run
};

}  // namespace clusterkit
