// A primary's tracking of which other owners are in sync.
#pragma once

#include <map>

#include "base/lifetime.hpp"
#include "clients/cpp/sharding/backoff.hpp"
#include "clients/cpp/sharding/ownership.hpp"
#include "clients/cpp/sharding/store_ports.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

// InSyncWatch works like a Kafka leader's tracking of in-sync replicas. It reports an owner that delays
// writes as out of sync, and reports it as in sync when it responds again. It counts ticks instead of time,
// because a store that was paused itself has yet to read the replies. Use it on the store's loop.
class InSyncWatch {
 public:
  using Ticks = std::map<MemberId, int>;

  // All references must outlive this object.
  InSyncWatch(EventLoop& loop, StorePorts& ports, const OwnershipMap& map, MemberId self)
      : loop_(loop), ports_(ports), map_(map), self_(self) {}

  // Records that `owner` has responded to a write.
  void answered(MemberId owner) { owners_[owner].silentTicks = 0; }
  // Records that a write needs `owner`. If its store was closed, it is reported without a wait.
  void needs(MemberId owner);
  // Call this once per tick. `waits` has, for each owner that delays a write, the longest wait in ticks.
  void tick(const Ticks& waits);

 private:
  struct Owner {
    // Writes have waited for the owner in this many ticks since its last response.
    int silentTicks = 0;
    // This many ticks have passed since a write last waited for the owner.
    int idleTicks = 0;
    // A report or a probe is in progress.
    bool busy = false;
    Backoff backoff;
  };

  enum class Sync : std::uint8_t { Lost, Regained };

  Owners countSilence(const Ticks& waits);
  void reportLate(Owners late);
  void probeOutOfSyncOwners();
  bool isClosed(MemberId owner) const;
  bool isCatchingUp(MemberId owner) const;
  void report(MemberId owner, Sync sync);
  void probe(MemberId owner, PartitionId partition);

  EventLoop& loop_;
  StorePorts& ports_;
  const OwnershipMap& map_;
  const MemberId self_;
  std::map<MemberId, Owner> owners_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
