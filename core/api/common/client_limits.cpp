#include "api/common/client_limits.hpp"

#include <algorithm>

#include "http/common/errors.hpp"

namespace clusterkit::http {
namespace {

constexpr std::string_view kLogins = "logins", kWrites = "writes";

std::string clientKey(const std::string& client, std::string_view token) {
  return client + ' ' + std::string(token);
}

}  // namespace

void ClientLimits::checkLogin(const std::string& client, std::string_view token,
                              std::string_view secretHash) {
  if (failedLogins() == 0) return;
  const MonotonicTime at = now_();
  std::unique_lock lock(mutex_);
  const std::string key = clientKey(client, token);
  const auto until = std::max(logins_.fullUntil(key, at), repeats_.fullUntil(clientKey(key, secretHash), at));
  if (!until) return;
  refusedLogins_.fetch_add(1, std::memory_order_relaxed);
  refuse(std::move(lock), client, kLogins, at, *until);
}

void ClientLimits::loginFailed(const std::string& client, std::string_view token,
                               std::string_view secretHash) {
  failedLogins_.fetch_add(1, std::memory_order_relaxed);
  const std::scoped_lock lock(mutex_);
  const std::string key = clientKey(client, token);
  if (repeats_.count(clientKey(key, secretHash), now_()) == 1) logins_.count(key, now_());
}

void ClientLimits::setMaxWritesPerSecond(std::uint64_t most) {
  const std::scoped_lock lock(mutex_);
  writes_.setMost(most);
  maxWrites_.store(most, std::memory_order_relaxed);
}

void ClientLimits::countWrite(const std::string& client) { countAgainstWriteLimit(client, client); }

void ClientLimits::countJoin(const std::string& client) {
  countAgainstWriteLimit(client, clientKey(client, "joins"));
}

void ClientLimits::countAgainstWriteLimit(const std::string& client, const std::string& allowance) {
  if (maxWrites_.load(std::memory_order_relaxed) == 0) return;
  const MonotonicTime at = now_();
  std::unique_lock lock(mutex_);
  const auto until = writes_.fullUntil(allowance, at);
  if (!until) {
    writes_.count(allowance, at);
    return;
  }
  refusedWrites_.fetch_add(1, std::memory_order_relaxed);
  refuse(std::move(lock), client, kWrites, at, *until);
}

void ClientLimits::refuse(std::unique_lock<std::mutex> lock, const std::string& client, std::string_view what,
                          MonotonicTime now, MonotonicTime until) {
  const std::string key = clientKey(client, what);
  const bool isNews = !notices_.fullUntil(key, now);
  if (isNews) notices_.count(key, now);
  lock.unlock();
  if (isNews && notice_) notice_(client, what);
  const auto wait = std::chrono::ceil<std::chrono::seconds>(until - now);
  Error error{ErrorCode::tooManyRequests,
              what == kLogins ? "too many failed logins from this address: the token may have expired, or "
                                "been revoked or replaced; use another one, or wait " +
                                    std::to_string(wait.count()) + " s"
                              : "more writes from this address than http.max_writes_per_second allows",
              Applied::no};
  error.retryAfter = wait;
  throw RequestError(std::move(error));
}

}  // namespace clusterkit::http
