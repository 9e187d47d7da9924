// The age of a client's map, and the timing of the polls that keep it below ClientOptions::maxAge.
#pragma once

#include <algorithm>
#include <atomic>
#include <clusterkit/types.hpp>

#include "http/client/http_client.hpp"
#include "http/common/client_headers.hpp"

namespace clusterkit {

// MapAge does no I/O. Its times are on CLOCK_BOOTTIME. One thread calls confirm(), and any thread may call
// the other functions. With a limit, the map is stale until the first confirmation.
class MapAge {
 public:
  // A limit of zero means that the map is never stale.
  explicit MapAge(Duration limit) : limit_(limit) {}

  // Records a response after it has been applied to the map. The age counts from `sentAt`, the start of the
  // request, because the response may have been delayed. Returns false if the node lags so much that
  // another one should be tried.
  bool confirm(MonotonicTime sentAt, const http::ClientAnswer& response) {
    if (!isLimited()) return true;
    const auto limitMs = static_cast<std::uint64_t>(limit_ / std::chrono::milliseconds(1));
    const std::uint64_t ageMs = response.number(http::kAgeHeader).value_or(limitMs);
    if (ageMs >= limitMs) return false;
    const Duration age = std::chrono::milliseconds(static_cast<std::int64_t>(ageMs));
    staleAt_ = std::max(staleAt_.load(), sentAt - age + limit_);
    return age <= limit_ / 2;
  }

  bool isLimited() const { return limit_ > Duration(); }
  Duration timeLeft(MonotonicTime now) const { return isLimited() ? staleAt_.load() - now : Duration::max(); }
  bool isStale(MonotonicTime now) const { return timeLeft(now) <= Duration(); }

  // Returns how long a poll waits for changes.
  Duration wait(Duration usual) const { return isLimited() ? std::min(usual, limit_ / 10) : usual; }
  // Returns how much longer the response may take. A silent node is abandoned in time to try another one.
  // Once the map is stale, a slow response is better than none.
  Duration grace(Duration usual, MonotonicTime now) const {
    return isLimited() && !isStale(now) ? std::min(usual, limit_ / 4) : usual;
  }

 private:
  const Duration limit_;
  std::atomic<MonotonicTime> staleAt_{MonotonicTime()};
};

}  // namespace clusterkit
