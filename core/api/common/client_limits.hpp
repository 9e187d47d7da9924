// How often a client may fail to log in, and how often it may write: counted by its address, over all HTTP threads. [any]
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>

#include "api/common/rate_limit.hpp"

namespace clusterkit::http {

class ClientLimits {
 public:
  // The limit counts for this client from now on; told once a minute for each. `what`: "logins" or "writes".
  using Notice = std::function<void(const std::string& client, std::string_view what)>;
  using Clock = std::function<MonotonicTime()>;
  explicit ClientLimits(Notice notice = {}, Clock now = std::chrono::steady_clock::now)
      : notice_(std::move(notice)), now_(std::move(now)) {}

  static constexpr std::uint64_t kFailedLogins = 10;  // within a minute

  // `token`: the name of one that exists, or empty for all others. So whoever tries out tokens, or goes on with a revoked
  // one, shuts nobody out who has another token and the same address.
  // Throws RequestError 429 until the minute is over.
  void checkLogin(const std::string& client, std::string_view token);
  void loginFailed(const std::string& client, std::string_view token);

  void setMaxWritesPerSecond(std::uint64_t most);  // 0: no limit
  // Throws RequestError 429 until the second is over.
  void countWrite(const std::string& client);

  std::uint64_t failedLogins() const { return failedLogins_.load(std::memory_order_relaxed); }
  std::uint64_t refusedLogins() const { return refusedLogins_.load(std::memory_order_relaxed); }
  std::uint64_t refusedWrites() const { return refusedWrites_.load(std::memory_order_relaxed); }

 private:
  // The lock is held; it is not while `notice_` is called.
  void refuse(std::unique_lock<std::mutex> lock, const std::string& client, std::string_view what,
              MonotonicTime now, MonotonicTime until);

  const Notice notice_;
  const Clock now_;
  std::atomic<std::uint64_t> maxWrites_{0};
  std::atomic<std::uint64_t> failedLogins_{0}, refusedLogins_{0}, refusedWrites_{0};
  std::mutex mutex_;
  RateLimit logins_{kFailedLogins, std::chrono::minutes(1)};
  RateLimit writes_{0, std::chrono::seconds(1)};
  RateLimit notices_{1, std::chrono::minutes(1)};
};

}  // namespace clusterkit::http
