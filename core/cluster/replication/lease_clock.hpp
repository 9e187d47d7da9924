// Times the primary lease (cluster/model/primary_lease.hpp) on one node.
#pragma once

#include <atomic>

#include "cluster/model/primary_lease.hpp"

namespace clusterkit {

// LeaseClock records the read barriers of a node, and says how long they keep leases valid. The caller passes
// the time, always from one clock that continues while the machine is suspended. Only the node loop calls
// setDuration() and confirm(). Any thread may call the other functions.
class LeaseClock {
 public:
  explicit LeaseClock(MemberId self) : self_(self) {}

  void setDuration(Duration lease) { duration_ = lease; }
  Duration duration() const { return duration_; }
  // Records a barrier that began at `began`, and after which `state` is published.
  void confirm(MonotonicTime began, const ClusterState& state);

  // Returns whether this node has its lease. Call it before reading the state that the result is meant for.
  bool isHeld(MonotonicTime now);
  // Returns when the leases end of the nodes that the state at index `shown` lists as neither suspect nor
  // down. That is in the past if the nodes or owners have changed between that state and the last barrier.
  MonotonicTime endFor(LogIndex shown, MonotonicTime now);
  // Returns true if somebody needs a lease here, but barriers have not completed for clearly too long.
  bool isLagging(MonotonicTime now) const;

 private:
  void noteUse(MonotonicTime now);

  static constexpr MonotonicTime kNever = MonotonicTime::min();

  const MemberId self_;
  std::atomic<Duration> duration_{kDefaultPrimaryLease};
  // The index is written before the times, and read after them.
  std::atomic<LogIndex> topologyIndex_{LogIndex()};
  std::atomic<MonotonicTime> confirmedAt_{kNever}, renewedAt_{kNever}, usedAt_{kNever};
};

}  // namespace clusterkit
