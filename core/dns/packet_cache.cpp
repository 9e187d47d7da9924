#include "dns/packet_cache.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit::dns {
namespace {

constexpr std::size_t kEntryBytes = 256;  // This is the map's overhead per entry, beyond key and reply.

std::string cacheKey(std::string_view question, bool udp) {
  return std::string(question.substr(std::min(kIdBytes, question.size()))) + (udp ? 'u' : 't');
}

}  // namespace

void PacketCache::follow(LogIndex zoneChangedAt) {
  if (std::exchange(changedAt_, zoneChangedAt) != zoneChangedAt) clear();
}

const Reply* PacketCache::find(std::string_view question, bool udp, MonotonicTime now) const {
  const auto kept = replies_.find(cacheKey(question, udp));
  return kept != replies_.end() && now < kept->second.until ? &kept->second.reply : nullptr;
}

void PacketCache::keep(std::string_view question, bool udp, Reply reply, MonotonicTime until) {
  const std::size_t bytes = kEntryBytes + question.size() + memoryOf(reply);
  if (bytes_ + bytes > kCapacity) clear();
  bytes_ += bytes;
  reply.bytes.shrink_to_fit();
  reply.pieces.shrink_to_fit();
  reply.standings.shrink_to_fit();
  reply.pointers.shrink_to_fit();
  replies_.insert_or_assign(cacheKey(question, udp), Kept{std::move(reply), until});
}

void PacketCache::clear() {
  replies_ = decltype(replies_)();
  bytes_ = 0;
}

}  // namespace clusterkit::dns
