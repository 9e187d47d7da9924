#include "statistics.hpp"

namespace clusterkit::tls_transport {

net::PeerCounters& Statistics::add(std::uint64_t member) {
  const std::lock_guard lock(mutex_);
  return peers_[member];
}

void Statistics::remove(std::uint64_t member) {
  const std::lock_guard lock(mutex_);
  others_.add(peers_[member]);
  peers_.erase(member);
}

ck_status Statistics::read(std::uint64_t member, ck_peer_stats& out) const {
  const std::uint32_t size = out.size;
  if (size < sizeof out) return CK_INVALID;
  out = {};
  out.size = size;
  const std::lock_guard lock(mutex_);
  if (member == 0) {
    others_.addTo(out);
    for (const auto& [id, counters] : peers_) counters.addTo(out);
    return CK_OK;
  }
  const auto peer = peers_.find(member);
  if (peer == peers_.end()) return CK_NOT_FOUND;
  peer->second.addTo(out);
  out.up = peer->second.up ? 1 : 0;
  return CK_OK;
}

}  // namespace clusterkit::tls_transport
