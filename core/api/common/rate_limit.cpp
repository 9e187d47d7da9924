#include "api/common/rate_limit.hpp"

namespace clusterkit::http {

std::optional<MonotonicTime> RateLimit::fullUntil(const std::string& client, MonotonicTime now) const {
  const auto found = windows_.find(client);
  if (found == windows_.end() || found->second.end <= now || found->second.counted < most_)
    return std::nullopt;
  return found->second.end;
}

std::uint64_t RateLimit::count(const std::string& client, MonotonicTime now) {
  forget(now);
  const auto [window, isNew] = windows_.try_emplace(client, Window{now + window_});
  if (isNew) order_.push_back(client);
  return ++window->second.counted;
}

void RateLimit::forget(MonotonicTime now) {
  while (!order_.empty()) {
    const auto first = windows_.find(order_.front());
    if (first->second.end > now && windows_.size() < mostClients_) return;
    windows_.erase(first);
    order_.pop_front();
  }
}

}  // namespace clusterkit::http
