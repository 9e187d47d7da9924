#include "dns/packet_cache.hpp"

#include <utility>

namespace clusterkit::dns {
namespace {

constexpr std::size_t kIdBytes = 2;       // at the beginning of a packet
constexpr std::size_t kEntryBytes = 128;  // what the map needs beside key and value

}  // namespace

std::optional<std::string> PacketCache::answer(std::string_view question, bool udp, LogIndex changedAt,
                                               const std::function<std::optional<std::string>()>& make) {
  if (question.size() < kIdBytes) return make();
  if (std::exchange(changedAt_, changedAt) != changedAt) clear();
  std::string key = std::string(question.substr(kIdBytes)) + (udp ? 'u' : 't');
  if (const auto kept = answers_.find(key); kept != answers_.end())
    return kept->second.replace(0, kIdBytes, question.substr(0, kIdBytes));
  std::optional<std::string> made = make();
  if (!made || made->size() < kIdBytes) return made;
  const std::size_t bytes = kEntryBytes + key.size() + made->size();
  if (bytes_ + bytes > kCapacity) clear();
  bytes_ += bytes;
  answers_.emplace(std::move(key), *made);
  return made;
}

void PacketCache::clear() {
  answers_ = decltype(answers_)();
  bytes_ = 0;
}

}  // namespace clusterkit::dns
