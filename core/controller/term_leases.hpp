// Everything that the leader ends by time: sessions with their locks, keys with a TTL, and workers.
#pragma once

#include "controller/leader_groups.hpp"
#include "controller/leader_locks.hpp"
#include "controller/leader_sessions.hpp"
#include "controller/leases/leader_expiry.hpp"

namespace clusterkit {

// TermLeases exists for one term. The leader creates it once it has applied all entries of earlier terms, and
// destroys it when it loses the leadership. That cancels the timers, and late results no longer reach the
// members.
//
// It runs on the node loop. All arguments of the constructor must outlive it. `keeper` and `expiry` hold what
// every node counts across terms: lock delays and the TTLs of keys.
struct TermLeases {
  TermLeases(EventLoop& loop, Log& log, Coordinator& coordinator, SessionKeeper& keeper, ValueExpiry& expiry)
      : sessions(loop, log, coordinator, keeper),
        locks(loop, coordinator, keeper),
        values(loop, coordinator, expiry),
        groups(loop, log, coordinator) {}

  LeaderSessions sessions;
  LeaderLocks locks;
  LeaderExpiry values;
  LeaderGroups groups;
};

}  // namespace clusterkit
