// Counts what clients do in a time that begins with the first of it. Pure, one thread.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <unordered_map>

#include "clusterkit/types.hpp"

namespace clusterkit::http {

class RateLimit {
 public:
  // Of more clients than `mostClients` the ones that began first are forgotten.
  RateLimit(std::uint64_t most, Duration window, std::size_t mostClients = 10'000)
      : most_(most), window_(window), mostClients_(mostClients) {}

  // Until when a client that has reached the limit must wait; nothing: it may go on.
  std::optional<MonotonicTime> fullUntil(const std::string& client, MonotonicTime now) const;
  void count(const std::string& client, MonotonicTime now);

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
  std::deque<std::string> order_;  // as they began, and so as they end
};

}  // namespace clusterkit::http
