// Accounts for the memory of large responses that their clients have not read yet. A body that several
// clients get is charged once.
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

// A smaller response is never refused. The connection limit bounds the memory of those.
inline constexpr std::size_t kLargeResponse = 64 * 1024;

// ResponseMemory is the account of one server. It may be used from any thread.
class ResponseMemory {
 public:
  // Charges `body` to the client address `source`. `most` is the server's limit, and one address may use 50 %
  // of it. A body is charged at most 25 %, so that a body of any size fits, with others beside it. Returns
  // the body's size, 0 if the body is already held, or nothing if it does not fit.
  std::optional<std::size_t> take(const Bytes& body, const std::string& source, std::size_t most);
  // Undoes one successful take(). Returns the body's size if this was its last holder, and 0 otherwise.
  std::size_t giveBack(const Bytes& body);
  // wantedAt() is the last time that a response did not fit. wanted() records that time.
  MonotonicTime wantedAt() const { return wantedAt_.load(std::memory_order_relaxed); }
  void wanted(MonotonicTime now) { wantedAt_.store(now, std::memory_order_relaxed); }

 private:
  struct Held {
    // The body is charged to the address that took it first.
    std::string source;
    std::size_t counted = 0, holders = 0;
  };
  std::mutex mutex_;
  std::size_t used_ = 0;
  std::unordered_map<const std::string*, Held> bodies_;
  std::unordered_map<std::string, std::size_t> usedBy_;
  std::atomic<MonotonicTime> wantedAt_{MonotonicTime::min()};
};

// ResponseClaims tracks what one connection holds of a ResponseMemory, and gives it back on destruction. Use
// it on the connection's HTTP loop. `memory` and `stats` must outlive it.
class ResponseClaims {
 public:
  ResponseClaims(ResponseMemory& memory, HttpStats& stats) : memory_(memory), stats_(stats) {}
  ~ResponseClaims() { release(UINT64_MAX); }
  ResponseClaims(const ResponseClaims&) = delete;
  ResponseClaims& operator=(const ResponseClaims&) = delete;

  // Claims memory for `body`. Returns false if it does not fit.
  bool add(Bytes body, const std::string& source, std::size_t most, MonotonicTime now);
  // Notes that the claims added since the last call end once the connection has sent `sent` bytes in total.
  void endAt(std::uint64_t sent);
  // Gives back the claims that end within the first `sent` bytes.
  void release(std::uint64_t sent);
  bool empty() const { return claims_.empty(); }

 private:
  struct Claim {
    Bytes body;
    std::uint64_t end = UINT64_MAX;
  };
  ResponseMemory& memory_;
  HttpStats& stats_;
  // The claims are in the order of sending.
  std::vector<Claim> claims_;
};

}  // namespace clusterkit::http
