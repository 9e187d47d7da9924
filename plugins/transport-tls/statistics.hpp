// The counters behind ck_transport_1.stats: the only part of the transport that other threads see.
#pragma once

#include <clusterkit/transport.h>

#include <cstdint>
#include <map>
#include <mutex>

#include "net/peer_counters.hpp"

namespace clusterkit::tls_transport {

class Statistics {
 public:
  net::PeerCounters& add(std::uint64_t member);  // [loop] valid until remove()
  void remove(std::uint64_t member);             // [loop]
  void dropOfNoPeer() { ++others_.dropped; }     // [any]

  // Member 0 is the whole node. [any]
  ck_status read(std::uint64_t member, ck_peer_stats& out) const;

 private:
  mutable std::mutex mutex_;
  std::map<std::uint64_t, net::PeerCounters> peers_;  // guarded by mutex_
  net::PeerCounters others_;                          // of removed peers, and of strangers
};

}  // namespace clusterkit::tls_transport
