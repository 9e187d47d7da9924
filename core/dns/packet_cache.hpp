// Replies that were made, for the next client with the same question. Most clients ask again and again, and the reply
// for a large service takes far longer to make than to reorder and send. Pure; one thread.
#pragma once

#include <clusterkit/types.hpp>
#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>

#include "dns/reply.hpp"

namespace clusterkit::dns {

class PacketCache {
 public:
  static constexpr std::size_t kCapacity = std::size_t{4} * 1024 * 1024;  // then it begins anew

  // Forgets all when the zone has changed. Call it before the zone is read for a reply that is to be kept.
  void follow(LogIndex zoneChangedAt);
  // For the same bytes, but for the id, by the same protocol. Null: there is none. Valid until the next change.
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
