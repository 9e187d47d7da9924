// Caches replies for the next client with the same query. Most clients repeat their queries, and building the
// reply for a large service takes far longer than reordering and sending it.
#pragma once

#include <clusterkit/types.hpp>
#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>

#include "dns/reply.hpp"

namespace clusterkit::dns {

// PacketCache reads no clock. Use it from one thread.
class PacketCache {
 public:
  // The cache is emptied when it would exceed this many bytes.
  static constexpr std::size_t kCapacity = std::size_t{4} * 1024 * 1024;

  // Empties the cache if the zone has changed. Call it before reading the zone for a reply that will be
  // cached.
  void follow(LogIndex zoneChangedAt);
  // Returns the reply for a query with the same bytes (except for the id) and the same protocol. Returns null
  // if there is none, or it has expired. The pointer is valid until the next follow() or keep().
  const Reply* find(std::string_view question, bool udp, MonotonicTime now) const;
  void keep(std::string_view question, bool udp, Reply reply, MonotonicTime until);

 private:
  struct Kept {
    Reply reply;
    MonotonicTime until;
  };
  void clear();

  std::unordered_map<std::string, Kept> replies_;
  std::size_t bytes_ = 0;
  LogIndex changedAt_;
};

}  // namespace clusterkit::dns
