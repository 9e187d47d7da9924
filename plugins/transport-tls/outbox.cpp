#include "outbox.hpp"

#include <algorithm>
#include <limits>

namespace clusterkit::tls_transport {
namespace {

constexpr std::size_t kBatchBytes = 128 * 1024;
constexpr std::uint64_t kNoExpiry = std::numeric_limits<std::uint64_t>::max();

}  // namespace

bool Outbox::add(const ck_message& message, std::size_t bytes) {
  if (credit_.starved() || !credit_.reserve(bytes + net::LaneCredit::perMessage)) return false;
  const std::uint64_t expiresAt = message.expires_at != 0 ? message.expires_at : kNoExpiry;
  waiting_.push_back({frameOf(message, bytes), expiresAt});
  noneExpiresBefore_ = std::min(noneExpiresBefore_, expiresAt);
  return true;
}

void Outbox::release(const Waiting& message) {
  credit_.release(message.frame.size() - kFrameHead + net::LaneCredit::perMessage);
}

std::string Outbox::takeBatch(std::uint64_t now) {
  std::string batch;
  for (; !waiting_.empty(); waiting_.pop_front()) {
    Waiting& next = waiting_.front();
    if (!batch.empty() && batch.size() + next.frame.size() > kBatchBytes) break;
    release(next);
    if (now >= next.expiresAt) {
      ++counters_.dropped;
      continue;
    }
    ++counters_.sent;
    counters_.sentBytes += next.frame.size() - kFrameHead;
    if (batch.empty())
      batch = std::move(next.frame);
    else
      batch += next.frame;
  }
  return batch;
}

void Outbox::dropExpired(std::uint64_t now) {
  if (now < noneExpiresBefore_) return;
  noneExpiresBefore_ = kNoExpiry;
  counters_.dropped += std::erase_if(waiting_, [&](const Waiting& message) {
    const bool expired = now >= message.expiresAt;
    if (expired)
      release(message);
    else
      noneExpiresBefore_ = std::min(noneExpiresBefore_, message.expiresAt);
    return expired;
  });
}

void Outbox::dropAll() { dropExpired(kNoExpiry); }

}  // namespace clusterkit::tls_transport
