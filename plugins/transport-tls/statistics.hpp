// The counters behind ck_transport_1.stats. Other threads access no other part of the transport.
#pragma once

#include <clusterkit/transport.h>

#include <cstdint>
#include <map>
#include <mutex>

#include "net/peer_counters.hpp"

namespace clusterkit::tls_transport {

class Statistics {
 public:
  // Returns the peer's counters, which are valid until remove(). Call it on the node loop.
  net::PeerCounters& add(std::uint64_t member);
  // Removes a peer, whose counts stay in the node's total. Call it on the node loop.
  void remove(std::uint64_t member);
  // Counts a dropped message to or from a node that is not a peer. Thread-safe.
  void dropOfNoPeer() { ++others_.dropped; }

  // Writes a peer's counters, or the node's total for member 0. Returns CK_NOT_FOUND for an unknown member,
  // and CK_INVALID if `out.size` is too small. Thread-safe.
  ck_status read(std::uint64_t member, ck_peer_stats& out) const;

 private:
  mutable std::mutex mutex_;
  std::map<std::uint64_t, net::PeerCounters> peers_;  // guarded by mutex_
  net::PeerCounters others_;  // Counts for removed peers, and for nodes that are not peers.
};

}  // namespace clusterkit::tls_transport
