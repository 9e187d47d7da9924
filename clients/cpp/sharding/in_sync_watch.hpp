// A primary's eye on the other owners, as a Kafka leader has on its in-sync replicas: an owner that holds writes up is
// reported, and so is one that answers again. It counts ticks, not time: a store that stood still itself has yet to read
// the replies. [loop]
#pragma once

#include <map>

#include "base/lifetime.hpp"
#include "clients/cpp/sharding/backoff.hpp"
#include "clients/cpp/sharding/ownership.hpp"
#include "clients/cpp/sharding/store_ports.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

class InSyncWatch {
 public:
  using Ticks = std::map<MemberId, int>;

  // All outlive this object.
  InSyncWatch(EventLoop& loop, StorePorts& ports, const OwnershipMap& map, MemberId self)
      : loop_(loop), ports_(ports), map_(map), self_(self) {}

  void answered(MemberId owner) { owners_[owner].silentTicks = 0; }
  // `waits`: for each owner that holds a write up, the longest that one has waited for it.
  void tick(const Ticks& waits);

 private:
  struct Owner {
    int silentTicks = 0;  // in which writes waited for it, since its last answer
    int idleTicks = 0;    // since a write has waited for it
    bool busy = false;    // a report or a probe is under way
    Backoff backoff;
  };

  void report(MemberId owner, bool inSync);
  void probe(MemberId owner, PartitionId partition);

  EventLoop& loop_;
  StorePorts& ports_;
  const OwnershipMap& map_;
  const MemberId self_;
  std::map<MemberId, Owner> owners_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
