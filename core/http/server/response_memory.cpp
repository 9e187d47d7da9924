#include "http/server/response_memory.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit::http {

std::optional<std::size_t> ResponseMemory::take(const Bytes& body, const std::string& source,
                                                std::size_t most) {
  const std::lock_guard lock(mutex_);
  if (const auto shared = bodies_.find(body.get()); shared != bodies_.end()) {
    ++shared->second.holders;
    return 0;
  }
  const std::size_t counted = std::min(body->size(), most / 4);
  const auto own = usedBy_.find(source);
  if (used_ + counted > most || (own != usedBy_.end() && own->second + counted > most / 2))
    return std::nullopt;
  bodies_.emplace(body.get(), Held{source, counted, 1});
  usedBy_[source] += counted;
  used_ += counted;
  return body->size();
}

std::size_t ResponseMemory::giveBack(const Bytes& body) {
  const std::lock_guard lock(mutex_);
  const auto held = bodies_.find(body.get());
  if (--held->second.holders > 0) return 0;
  const auto own = usedBy_.find(held->second.source);
  own->second -= held->second.counted;
  if (own->second == 0) usedBy_.erase(own);
  used_ -= held->second.counted;
  bodies_.erase(held);
  return body->size();
}

bool ResponseClaims::add(Bytes body, const std::string& source, std::size_t most, MonotonicTime now) {
  if (body->empty()) return true;
  const std::optional<std::size_t> added = memory_.take(body, source, most);
  if (!added) {
    memory_.wanted(now);
    stats_.refusedResponses.fetch_add(1, std::memory_order_relaxed);
    return false;
  }
  stats_.responseBytes.fetch_add(*added, std::memory_order_relaxed);
  claims_.push_back({std::move(body)});
  return true;
}

void ResponseClaims::endAt(std::uint64_t sent) {
  for (Claim& claim : claims_) claim.end = std::min(claim.end, sent);
}

void ResponseClaims::release(std::uint64_t sent) {
  auto claim = claims_.begin();
  for (; claim != claims_.end() && claim->end <= sent; ++claim)
    stats_.responseBytes.fetch_sub(memory_.giveBack(claim->body), std::memory_order_relaxed);
  claims_.erase(claims_.begin(), claim);
}

}  // namespace clusterkit::http
