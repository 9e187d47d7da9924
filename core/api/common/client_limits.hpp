// Limits failed logins and writes for each client address.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <string_view>

#include "api/common/rate_limit.hpp"

namespace clusterkit::http {

// All HTTP threads of a node share one object, which is thread-safe.
class ClientLimits {
 public:
  // Reports that a client has reached a limit, at most once a minute for each client and limit. `what` is
  // "logins" or "writes".
  using Notice = std::function<void(const std::string& client, std::string_view what)>;
  using Clock = std::function<MonotonicTime()>;
  explicit ClientLimits(Notice notice = {}, Clock now = std::chrono::steady_clock::now)
      : notice_(std::move(notice)), now_(std::move(now)) {}

  static constexpr std::uint64_t kFailedLogins = 10;  // per minute

  // Throws RequestError 429 if the client has failed too often with this token in the current minute. `token`
  // is the name of an existing token, or empty for all unknown ones. So a client that guesses tokens, or
  // keeps using a revoked one, does not lock out others at its address who have another token. Only different
  // secrets lock out the right one, so a program with a replaced secret costs no other program its leases.
  void checkLogin(const std::string& client, std::string_view token, std::string_view secretHash);
  void loginFailed(const std::string& client, std::string_view token, std::string_view secretHash);

  void setMaxWritesPerSecond(std::uint64_t most);  // 0 means no limit
  // Counts a write. Throws RequestError 429 if the client has reached the limit in the current second.
  void countWrite(const std::string& client);
  // Does the same for the join of a worker. Joins have their own allowance, so that a busy writer does not
  // keep its machine's workers out of their groups.
  void countJoin(const std::string& client);

  std::uint64_t failedLogins() const { return failedLogins_.load(std::memory_order_relaxed); }
  std::uint64_t refusedLogins() const { return refusedLogins_.load(std::memory_order_relaxed); }
  std::uint64_t refusedWrites() const { return refusedWrites_.load(std::memory_order_relaxed); }

 private:
  void countAgainstWriteLimit(const std::string& client, const std::string& allowance);
  // Releases `lock`, calls `notice_` if this refusal is news, and throws RequestError 429.
  void refuse(std::unique_lock<std::mutex> lock, const std::string& client, std::string_view what,
              MonotonicTime now, MonotonicTime until);

  const Notice notice_;
  const Clock now_;
  std::atomic<std::uint64_t> maxWrites_{0};
  std::atomic<std::uint64_t> failedLogins_{0}, refusedLogins_{0}, refusedWrites_{0};
  std::mutex mutex_;
  RateLimit logins_{kFailedLogins, std::chrono::minutes(1)};   // It counts the different secrets of a token.
  RateLimit repeats_{kFailedLogins, std::chrono::minutes(1)};  // It counts the failures of each secret.
  RateLimit writes_{0, std::chrono::seconds(1)};
  RateLimit notices_{1, std::chrono::minutes(1)};
};

}  // namespace clusterkit::http
