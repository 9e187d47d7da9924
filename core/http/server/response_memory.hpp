// The memory of large responses that their clients have not read yet. Bytes that several clients get count once.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "http/common/message.hpp"
#include "http/server/http_stats.hpp"

namespace clusterkit::http {

// A smaller one is never refused: the number of connections bounds those.
inline constexpr std::size_t kLargeResponse = 64 * 1024;

// Of one server. [any]
class ResponseMemory {
 public:
  // One client address gets half of `most`. No body counts more than a quarter, so that there is room for one of any
  // size, and for others beside it. Returns the bytes that it adds; none: there is no room.
  std::optional<std::size_t> take(const Bytes& body, const std::string& source, std::size_t most);
  // Returns what is free again.
  std::size_t giveBack(const Bytes& body);
  // When there was no room the last time.
  MonotonicTime wantedAt() const { return wantedAt_.load(std::memory_order_relaxed); }
  void wanted(MonotonicTime now) { wantedAt_.store(now, std::memory_order_relaxed); }

 private:
  struct Held {
    std::string source;  // that had it first
    std::size_t counted = 0, holders = 0;
  };
  std::mutex mutex_;
  std::size_t used_ = 0;
  std::unordered_map<const std::string*, Held> bodies_;
  std::unordered_map<std::string, std::size_t> usedBy_;
  std::atomic<MonotonicTime> wantedAt_{MonotonicTime::min()};
};

// What one connection has taken of it. HTTP loop only.
class ResponseClaims {
 public:
  ResponseClaims(ResponseMemory& memory, HttpStats& stats) : memory_(memory), stats_(stats) {}
  ~ResponseClaims() { release(UINT64_MAX); }
  ResponseClaims(const ResponseClaims&) = delete;
  ResponseClaims& operator=(const ResponseClaims&) = delete;

  // False: there is no room.
  bool add(Bytes body, const std::string& source, std::size_t most, MonotonicTime now);
  // Those that were added last are out when the connection has sent so much.
  void endAt(std::uint64_t sent);
  void release(std::uint64_t sent);
  bool empty() const { return claims_.empty(); }

 private:
  struct Claim {
    Bytes body;
    std::uint64_t end = UINT64_MAX;
  };
  ResponseMemory& memory_;
  HttpStats& stats_;
  std::vector<Claim> claims_;  // in the order of sending
};

}  // namespace clusterkit::http
