#include "clients/cpp/client/locks/contender.hpp"

#include <algorithm>
#include <utility>

#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/requests.hpp"
#include "http/client/error_response.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// A request that begins at the end of the wait has this long.
constexpr Duration kLastRequest = 3s;
constexpr Duration kOutagePause = 200ms;
// This pause follows a refusal that comes before the wait is over.
constexpr Duration kRefusalPause = 250ms;

}  // namespace

Contender::Contender(std::vector<std::string> addresses, std::string key, LockOptions options, Access access,
                     Duration timeout, KeptSession::Purpose purpose)
    : addresses_(std::move(addresses)),
      key_(std::move(key)),
      options_(std::move(options)),
      access_(std::move(access)),
      timeout_(timeout),
      purpose_(purpose),
      connections_(addresses_, access_),
      own_([this] { return std::make_unique<Own>(addresses_, access_); }) {
  if (key_.empty()) throw ClientError("invalid", "a key must have 1 to 512 bytes, this one has 0");
}

// Returns the timeout for one request of acquire(), which waits at the node for `wait`.
Duration Contender::limit(Duration wait) const {
  return wait + std::min(timeout_, std::max<Duration>(last_ - Clock::now() - wait, kCleanupTimeout));
}

Claim::Step Contender::freeingStep() const {
  return purpose_ == KeptSession::Purpose::Election ? Claim::Step::DeleteKey : Claim::Step::ReleaseLock;
}

void Contender::beginSession() {
  const auto connections = std::make_shared<Connections>(connections_, nullptr);
  {
    const std::lock_guard guard(own_->mutex);
    own_->creation = connections;
    if (stopped()) connections->abort();
  }
  auto begun = std::make_unique<KeptSession>(addresses_, options_, access_, limit(), purpose_, connections);
  own_->claim = {.key = key_, .session = begun->id()};
  const std::lock_guard guard(own_->mutex);
  own_->creation.reset();
  own_->session = std::move(begun);
}

// Gives up the lock locally. The session is renewed until the caller destroys it, and is not deleted then.
std::unique_ptr<KeptSession> Contender::takeSession() {
  const std::lock_guard guard(own_->mutex);
  if (own_->session) own_->session->skipDeletion();
  return std::move(own_->session);
}

void Contender::abandonSession(Settle how) {
  if (takeSession()) finish(own_->claim, how);
}

void Contender::finish(Claim claim, Settle how) {
  if (how == Settle::InBackground || !settle(connections_, claim, endOf(kCleanupTimeout)))
    own_->releases.add(std::move(claim));
}

void Contender::setAcquiring(bool acquiring) {
  const std::lock_guard guard(own_->mutex);
  own_->acquiring = acquiring;
}

// A retry at another node waits only for the rest of the time, so that it fits into the timeout.
http::ClientAnswer Contender::requestLock(std::optional<MonotonicTime> waitUntil) {
  const std::string key = hex64(random64()) + hex64(random64());
  if (waitUntil) {
    const auto left = [&] { return std::max<Duration>(*waitUntil - Clock::now(), 0s); };
    const auto request = [&] { return acquisitionOf(own_->claim, key, left()); };
    http::ClientAnswer response = buildAndAsk(connections_, request, endOf(limit(left())), {400, 409});
    // A node of release 0.8 does not know `wait`. The next request repeats any other reason for this status.
    if (response.status != 400) return response;
  }
  return ask(connections_, acquisitionOf(own_->claim, key, std::nullopt), endOf(limit()), {409});
}

// A lock that the program has not been told of is freed when its session is abandoned. Once the program knows
// of it, only release() frees it, because the lock delay protects work that may still be running (README.md).
Contender::Attempt Contender::attempt(const std::string& value, std::optional<MonotonicTime> waitUntil) {
  KeptSession& session = *own_->session;
  Claim& claim = own_->claim;
  claim.value = value;
  const Claim::Step before = claim.next;
  // The request may acquire the lock even if no response arrives, so the claim is set before it is sent.
  const bool campaigns = waitUntil && purpose_ == KeptSession::Purpose::Election;
  if (!session.holds()) claim.next = campaigns ? Claim::Step::EndCampaign : freeingStep();
  const http::ClientAnswer response = requestLock(waitUntil);
  if (response.status != 409) {
    if (session.lost()) return Attempt::SessionEnded;
    index_ = LogIndex(response.number(http::kLockIndexHeader).value_or(0));
    if (!session.hold(index_)) return Attempt::SessionEnded;
    claim.next = Claim::Step::DeleteSession;  // The program learns of the lock now.
    return Attempt::Acquired;
  }
  const auto refusal = http::parseErrorResponse(response);
  const std::string code = refusal ? refusal->code : "";
  if (waitUntil && code == "idempotency_expired") return Attempt::Refused;  // The outcome is unknown.
  if (code != "no_session" && code != "locked" && code != "lock_delayed")
    throw Attempts(true).refused(response);
  claim.next = before;  // This request has acquired nothing, but an earlier one without a response may have.
  return code == "no_session" ? Attempt::SessionEnded : Attempt::Refused;
}

// Without `until`, it makes one attempt, which ignores the lock's queue.
bool Contender::contend(const std::string& value, std::optional<MonotonicTime> until) {
  // A session that is lost meanwhile is replaced after at most one TTL.
  const Duration maxWait = options_.ttl > 0s ? std::min(options_.ttl, EventFeed::kTurn) : EventFeed::kTurn;
  for (;;) {
    if (!own_->session || own_->session->lost()) {
      abandonSession(Settle::InBackground);
      beginSession();
    }
    const auto waitUntil = until.transform([&](MonotonicTime end) { return std::min(end, endOf(maxWait)); });
    const Attempt made = attempt(value, waitUntil);
    if (made == Attempt::Acquired) return true;
    if (made == Attempt::SessionEnded) {
      abandonSession(Settle::TryNow);
      continue;
    }
    if (!until || Clock::now() >= *until) return false;
    connections_.pause(std::min<Duration>(*waitUntil - Clock::now(), kRefusalPause));
    if (stopped()) return false;
  }
}

bool Contender::contendThroughOutages(const std::string& value, Duration wait) {
  const MonotonicTime until = endOf(wait);
  last_ = wait > 0s ? until + kLastRequest : MonotonicTime::max();
  for (bool outageReported = false; !stopped();) {
    try {
      return contend(value, wait > 0s ? std::optional(until) : std::nullopt);
    } catch (const OutageError& error) {
      if (stopped()) break;
      if (Clock::now() >= until) throw;
      if (!std::exchange(outageReported, true) && options_.onOutage) options_.onOutage(error);
    }
    connections_.pause(std::clamp<Duration>(until - Clock::now(), 0s, kOutagePause));
  }
  return false;
}

bool Contender::acquire(const std::string& value, Duration wait) {
  if (stopped()) return false;
  const auto giveUp = [this](Settle how) {
    setAcquiring(false);
    abandonSession(how);
  };
  const bool wasHeld = held();
  setAcquiring(true);
  try {
    if (contendThroughOutages(value, wait)) {
      setAcquiring(false);
      return true;
    }
  } catch (const OutageError&) {
    giveUp(Settle::InBackground);
    throw;
  } catch (...) {
    giveUp(Settle::TryNow);
    throw;
  }
  if (stopped() && wasHeld && held())
    setAcquiring(false);  // Giving up would abandon the lock.
  else
    giveUp(stopped() ? Settle::InBackground : Settle::TryNow);
  return false;
}

// The lock is freed before its session is deleted, because deleting a session that holds it starts the lock
// delay (README.md). What the cluster does not confirm now is retried in the background, to spare the waiters
// a TTL and that delay ("Releases during an outage" in docs/reference/clients.md).
bool Contender::release() {
  std::unique_ptr<KeptSession> session = takeSession();
  if (!session) return false;
  const bool lost = session->lost();
  Claim claim = own_->claim;
  claim.next = freeingStep();
  // A cluster that was bootstrapped again may have given the same fencing token to another leader. It refuses
  // a client that names its cluster. Retries in the background read the token again, whatever the client is.
  if (!lost && connections_.memory().id() != "any") claim.index = index_;
  connections_.resume();  // stop() may have come just as the acquisition succeeded.
  const auto endSession = [&] {
    session.reset();  // This only stops the renewals.
    // freeLock() advances the claim if the cluster has responded, even with a refusal.
    const bool clusterResponded = claim.next == Claim::Step::DeleteSession;
    // Programs release a lock at its loss, while their work is still stopping, so that lock keeps its delay.
    if (lost && purpose_ == KeptSession::Purpose::OneLock) claim.next = Claim::Step::DeleteSession;
    claim.index = {};
    finish(claim, clusterResponded ? Settle::TryNow : Settle::InBackground);
  };
  // A lost lock expires anyway, so its release gets little time, and a failure is no error.
  const Duration timeout = lost ? kCleanupTimeout : timeout_;
  try {
    const bool held = freeLock(connections_, claim, endOf(timeout), NodeRequest().silence);
    endSession();
    return held;
  } catch (const ClientError&) {
    endSession();
    if (!lost) throw;
    return false;
  }
}

void Contender::releaseQuietly() {
  try {
    release();
  } catch (const std::runtime_error&) {
    // Others can acquire the lock once the session has expired.
  }
}

void Contender::stop() {
  const std::lock_guard guard(own_->mutex);
  stopped_ = true;
  if (!own_->acquiring) return;
  connections_.abort();
  if (const auto creation = own_->creation.lock()) creation->abort();
}

bool Contender::held() const {
  const std::lock_guard guard(own_->mutex);
  return own_->session && own_->session->holds() && !own_->session->lost();
}

std::optional<ClientError> Contender::lastError() const {
  const std::lock_guard guard(own_->mutex);
  return own_->session ? own_->session->lastError() : std::nullopt;
}

MonotonicTime Contender::heldUntil() const {
  const std::lock_guard guard(own_->mutex);
  return own_->session ? own_->session->expiresAt() : MonotonicTime{};
}

}  // namespace clusterkit
