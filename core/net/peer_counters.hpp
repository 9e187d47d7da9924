// A transport's statistics for one peer, for ck_transport_1.stats.
#pragma once

#include <clusterkit/transport.h>

#include <atomic>
#include <cstdint>

namespace clusterkit::net {

// Any thread may read and update the counters. add() and addTo() leave `up` alone.
struct PeerCounters {
  std::atomic<bool> up{false};
  std::atomic<std::uint64_t> sent{0}, received{0}, dropped{0}, sentBytes{0}, receivedBytes{0}, connects{0};

  void add(const PeerCounters& other) {
    sent += other.sent;
    received += other.received;
    dropped += other.dropped;
    sentBytes += other.sentBytes;
    receivedBytes += other.receivedBytes;
    connects += other.connects;
  }
  void addTo(ck_peer_stats& out) const {
    out.sent += sent.load(std::memory_order_relaxed);
    out.received += received.load(std::memory_order_relaxed);
    out.dropped += dropped.load(std::memory_order_relaxed);
    out.sent_bytes += sentBytes.load(std::memory_order_relaxed);
    out.received_bytes += receivedBytes.load(std::memory_order_relaxed);
    out.connects += connects.load(std::memory_order_relaxed);
  }
};

}  // namespace clusterkit::net
