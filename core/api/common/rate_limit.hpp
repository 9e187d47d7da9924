// Counts each client's actions in a fixed time window, which starts with its first action.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <unordered_map>

#include "clusterkit/types.hpp"

namespace clusterkit::http {

// The time is passed in as an argument. The class is not thread-safe.
class RateLimit {
 public:
  // Allows `most` actions per `window`. Beyond `mostClients` clients, the oldest windows are forgotten.
  RateLimit(std::uint64_t most, Duration window, std::size_t mostClients = 10'000)
      : most_(most), window_(window), mostClients_(mostClients) {}

  // Returns the end of the client's window if it has reached the limit, and otherwise nothing.
  std::optional<MonotonicTime> fullUntil(const std::string& client, MonotonicTime now) const;
  // Counts an action, and returns how many the client's window has now.
  std::uint64_t count(const std::string& client, MonotonicTime now);

  void setMost(std::uint64_t most) { most_ = most; }
  std::size_t clients() const { return windows_.size(); }

 private:
  struct Window {
    MonotonicTime end;
    std::uint64_t counted = 0;
  };
  void forget(MonotonicTime now);

  std::uint64_t most_;
  const Duration window_;
  const std::size_t mostClients_;
  std::unordered_map<std::string, Window> windows_;
  std::deque<std::string> order_;  // the clients, ordered by the start and so by the end of their windows
};

}  // namespace clusterkit::http
