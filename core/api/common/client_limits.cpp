#include "api/common/client_limits.hpp"

#include "http/common/errors.hpp"

namespace clusterkit::http {
namespace {

constexpr std::string_view kLogins = "logins", kWrites = "writes";

std::string clientKey(const std::string& client, std::string_view token) {
  return client + ' ' + std::string(token);
}

}  // namespace

void ClientLimits::checkLogin(const std::string& client, std::string_view token) {
  if (failedLogins() == 0) return;
  const MonotonicTime at = now_();
  std::unique_lock lock(mutex_);
  const auto until = logins_.fullUntil(clientKey(client, token), at);
  if (!until) return;
  refusedLogins_.fetch_add(1, std::memory_order_relaxed);
  refuse(std::move(lock), client, kLogins, at, *until);
}

void ClientLimits::loginFailed(const std::string& client, std::string_view token) {
  failedLogins_.fetch_add(1, std::memory_order_relaxed);
  const std::scoped_lock lock(mutex_);
  logins_.count(clientKey(client, token), now_());
}

void ClientLimits::setMaxWritesPerSecond(std::uint64_t most) {
  const std::scoped_lock lock(mutex_);
  writes_.setMost(most);
  maxWrites_.store(most, std::memory_order_relaxed);
}

void ClientLimits::countWrite(const std::string& client) {
  if (maxWrites_.load(std::memory_order_relaxed) == 0) return;
  const MonotonicTime at = now_();
  std::unique_lock lock(mutex_);
  const auto until = writes_.fullUntil(client, at);
  if (!until) return writes_.count(client, at);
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
  Error error{ErrorCode::tooManyRequests,
              what == kLogins ? "too many failed logins from this address; wait a minute"
                              : "more writes from this address than http.max_writes_per_second allows",
              Applied::no};
  error.retryAfter = std::chrono::ceil<std::chrono::seconds>(until - now);
  throw RequestError(std::move(error));
}

}  // namespace clusterkit::http
