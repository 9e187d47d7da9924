#include "clients/cpp/client/locks/releases.hpp"

#include <system_error>
#include <utility>

#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/kept_session.hpp"
#include "clients/cpp/client/requests.hpp"
#include "clients/cpp/client/thread_without_signals.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// The thread repeats its requests for this long, and pauses briefly before it starts again.
constexpr Duration kRound = 10s, kRoundPause = 100ms;

// Returns the fencing token with which the session holds the key, or 0.
LogIndex findIndex(Connections& connections, const Claim& claim, MonotonicTime until, Duration silence) {
  const http::ClientAnswer response = ask(
      connections, {.target = "/v1/kv/" + http::percentEncode(claim.key), .silence = silence}, until, {404});
  const std::string* holder = response.headers.find(http::kLockSessionHeader);
  if (holder == nullptr || *holder != claim.session) return {};
  return LogIndex(response.number(http::kLockIndexHeader).value_or(0));
}

// This refusal says nothing about the lock, so a request with a new idempotency key must follow.
void requireOutcome(const http::ClientAnswer& response) {
  if (response.status != 409) return;
  if (const auto refusal = http::parseErrorResponse(response);
      refusal && refusal->code == "idempotency_expired")
    throw OutageError(refusal->code, refusal->message, Applied::Unknown);
}

// The request names the candidate's value, because it may itself win the election for a moment.
void endCampaign(Connections& connections, Claim& claim, MonotonicTime until) {
  NodeRequest request = acquisitionOf(claim, hex64(random64()) + hex64(random64()), 0s);
  request.silence = kCleanupTimeout;
  try {
    const http::ClientAnswer response = ask(connections, request, until, {409});
    requireOutcome(response);
    claim.next = response.status == 409 ? Claim::Step::DeleteSession : Claim::Step::DeleteKey;
  } catch (const OutageError&) {
    throw;
  } catch (const ClientError&) {
    claim.next = Claim::Step::DeleteKey;  // That step reads who holds the key.
  }
}

bool sendRelease(Connections& connections, const Claim& claim, MonotonicTime until, Duration silence) {
  const std::string key = http::percentEncode(claim.key);
  NodeRequest request{.method = http::Method::put,
                      .target = "/v1/kv/" + key + "?release=" + claim.session,
                      .headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}},
                      .silence = silence};
  if (claim.next == Claim::Step::DeleteKey) {
    const LogIndex index = claim.index ? claim.index : findIndex(connections, claim, until, silence);
    if (!index) return false;
    request.method = http::Method::del;
    request.target = "/v1/kv/" + key + "?lock=" + key + "&lock_index=" + std::to_string(index.value);
  }
  const http::ClientAnswer response = ask(connections, request, until, {404, 409});
  requireOutcome(response);
  return response.status / 100 == 2;
}

}  // namespace

NodeRequest acquisitionOf(const Claim& claim, const std::string& idempotencyKey,
                          std::optional<Duration> wait) {
  NodeRequest request{.method = http::Method::put,
                      .target = "/v1/kv/" + http::percentEncode(claim.key) + "?acquire=" + claim.session,
                      .body = claim.value,
                      .headers = {{"Idempotency-Key", idempotencyKey}}};
  if (!wait) return request;
  request.target +=
      "&wait=" + std::to_string(std::chrono::ceil<std::chrono::milliseconds>(*wait).count()) + "ms";
  request.silence += *wait;
  return request;
}

bool freeLock(Connections& connections, Claim& claim, MonotonicTime until, Duration silence) {
  try {
    const bool held = sendRelease(connections, claim, until, silence);
    claim.next = Claim::Step::DeleteSession;
    return held;
  } catch (const OutageError&) {
    throw;
  } catch (const ClientError&) {
    claim.next = Claim::Step::DeleteSession;
    throw;
  }
}

bool settle(Connections& connections, Claim& claim, MonotonicTime until) {
  for (;;) {
    const bool isLast = claim.next == Claim::Step::DeleteSession;
    try {
      if (isLast)
        ask(connections,
            {.method = http::Method::del,
             .target = "/v1/sessions/" + claim.session,
             .silence = kCleanupTimeout},
            until, {404});
      else if (claim.next == Claim::Step::EndCampaign)
        endCampaign(connections, claim, until);
      else
        freeLock(connections, claim, until, kCleanupTimeout);
    } catch (const OutageError&) {
      return false;
    } catch (const ClientError&) {
      // The cluster would refuse again. The session expires by itself, and that frees its lock.
    }
    if (isLast) return true;
  }
}

Releases::Releases(std::vector<std::string> addresses, Access access)
    : addresses_(std::move(addresses)), access_(std::move(access)) {}

Releases::~Releases() {
  if (thread_.joinable()) {
    {
      const std::lock_guard guard(mutex_);
      ending_ = true;
    }
    changed_.notify_all();
    connections_->abort();
    thread_.join();
  }
  if (claims_.empty()) return;
  try {
    Connections last(addresses_, access_);
    const MonotonicTime until = endOf(kCleanupTimeout);
    for (Claim& claim : claims_)
      if (!settle(last, claim, until)) return;
  } catch (const std::system_error&) {
    // No file descriptor is free. The sessions expire by themselves.
  }
}

void Releases::add(Claim claim) {
  const std::lock_guard guard(mutex_);
  claims_.push_back(std::move(claim));
  changed_.notify_all();
  try {
    if (!connections_) connections_.emplace(addresses_, access_);
    if (!thread_.joinable()) thread_ = threadWithoutSignals([this] { work(); });
  } catch (const std::system_error&) {
    // The claim stays in the queue.
  }
}

void Releases::work() {
  std::unique_lock guard(mutex_);
  for (;;) {
    changed_.wait(guard, [this] { return ending_ || !claims_.empty(); });
    if (ending_) return;
    Claim& claim = claims_.front();  // Appending to a deque keeps this reference valid.
    guard.unlock();
    const bool settled = settle(*connections_, claim, endOf(kRound));
    if (!settled) connections_->pause(kRoundPause);
    guard.lock();
    if (settled) claims_.pop_front();
  }
}

}  // namespace clusterkit
