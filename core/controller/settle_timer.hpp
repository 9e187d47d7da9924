// Decides when the leader proposes SettleCopies (cluster/model/data_hooks.hpp).
#pragma once

#include <chrono>
#include <deque>
#include <optional>

#include "cluster/model/state.hpp"

namespace clusterkit {

// A write that a primary has begun must reach all its replicas within this time.
inline constexpr Duration kWriteTime = std::chrono::milliseconds(500);

// SettleTimer waits one lease and kWriteTime after each change of a partition. A primary's lease proves that
// its map is no older than the lease, so by then every primary knows of the change, and has finished the
// writes that it began without it. The waits of all partitions overlap, and begin again under a new leader.
//
// It is pure and not thread-safe. The caller passes the time and the duration of a lease.
class SettleTimer {
 public:
  // Call it for every state in which copies have changed.
  void observe(const ClusterState& state, MonotonicTime now);
  // Returns the same partitions again until a state shows that they have settled.
  std::optional<SettleCopies> next(const ClusterState& state, Duration lease, MonotonicTime now);
  // Returns the first time after `now` at which next() has a command, or MonotonicTime::max().
  MonotonicTime nextWake(Duration lease, MonotonicTime now) const;

 private:
  struct Change {
    PartitionId partition;
    LogIndex index;
    MonotonicTime seenAt;
  };

  std::deque<Change>
      changes_;  // They are in the order of `seenAt`, and so of `index` from one time to the next.
  PersistentMap<CopiesRecord> copies_;
};

}  // namespace clusterkit
