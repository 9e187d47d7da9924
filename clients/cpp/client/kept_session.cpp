#include "clients/cpp/client/kept_session.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "base/json_body.hpp"
#include "base/json_text.hpp"
#include "base/units.hpp"
#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/requests.hpp"
#include "clients/cpp/client/thread_without_signals.hpp"
#include "http/client/token_file.hpp"
#include "os/alarm.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// The clock of a sleep does not advance during a suspend. So while the program relies on the session, one of
// the two threads looks at the time this often.
constexpr Duration kMaxSleep = 500ms;

std::string bodyFor(const LockOptions& options, KeptSession::Purpose purpose) {
  const std::string ttl = formatDuration(options.ttl);
  JsonText json;
  // With this lock delay, a holder whose session is deleted manually has as long to stop as after a lost
  // connection.
  json.beginObject().field("name", options.name).field("ttl", ttl);
  json.field("lock_delay", purpose == KeptSession::Purpose::EphemeralKeys ? "0s" : ttl);
  if (purpose != KeptSession::Purpose::OneLock) json.field("behavior", "delete");
  return json.endObject().take();
}

bool hasLock(const http::ClientAnswer& session, LogIndex lock) {
  return read([&] {
    const auto locks = JsonBody(session.body).objects("locks");
    return std::any_of(locks.begin(), locks.end(),
                       [lock](const JsonBody& one) { return one.number("index") == lock.value; });
  });
}

}  // namespace

KeptSession::KeptSession(const std::vector<std::string>& addresses, const LockOptions& options, Access access,
                         Duration timeout, Purpose purpose, std::shared_ptr<Connections> connections)
    : addresses_(addresses),
      options_(options),
      purpose_(purpose),
      access_(std::move(access)),
      renewals_(connections ? std::move(connections) : std::make_shared<Connections>(addresses, access_)) {
  create(endOf(timeout));
  if (neverExpires()) return;
  renewer_ = threadWithoutSignals([this] { keep(); });
  try {
    if (options_.onLost) reporter_ = threadWithoutSignals([this] { reportLoss(); });
  } catch (const std::system_error&) {
    stopThreads();
    throw;
  }
}

KeptSession::~KeptSession() {
  stopThreads();
  if (!deletes_) return;
  try {
    Connections last(addresses_, access_);
    ask(last, {.method = http::Method::del, .target = "/v1/sessions/" + id_, .silence = kCleanupTimeout},
        endOf(kCleanupTimeout), {404});
  } catch (const ClientError&) {
    // The session expires by itself.
  }
}

void KeptSession::stopThreads() {
  {
    const std::lock_guard guard(mutex_);
    ending_ = true;
  }
  wakeRenewer_.notify_all();
  wakeReporter_.notify_all();
  renewals_->abort();
  for (std::thread* thread : {&renewer_, &reporter_})
    if (thread->joinable()) thread->join();
}

void KeptSession::create(MonotonicTime until) {
  // Nobody could ever replace a leader that has crashed with such a session.
  if (neverExpires() && purpose_ == Purpose::Election)
    throw ClientError("invalid", "a ttl must be from 1s to 48h, it is 0s");
  renewedAt_ = bootNow();
  const NodeRequest request{.method = http::Method::post,
                            .target = "/v1/sessions",
                            .body = bodyFor(options_, purpose_),
                            .headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}}};
  const http::ClientAnswer response = ask(*renewals_, request, until);
  id_ = read([&] { return JsonBody(response.body).requiredText("id"); });
  // A creation that has waited for the end of an outage would otherwise count as lost from the start.
  const MonotonicTime now = bootNow();
  const bool isRenewalDue = !neverExpires() && now - renewedAt_ > options_.ttl / 3;
  if (isRenewalDue && renew({}, endOf(kCleanupTimeout))) renewedAt_ = now;
}

bool KeptSession::hold(LogIndex lock) {
  const std::lock_guard guard(mutex_);
  if (isLost()) return false;
  lock_ = lock;
  wakeRenewer_.notify_all();
  return true;
}

bool KeptSession::holds() const {
  const std::lock_guard guard(mutex_);
  return static_cast<bool>(lock_);
}

bool KeptSession::lost() const {
  const std::lock_guard guard(mutex_);
  return isLost();
}

// The session is given up after two thirds of its TTL, so that its holder has the last third to stop ("Locks"
// in docs/develop/kv-and-locks.md).
Duration KeptSession::timeLeft() const { return renewedAt_ + options_.ttl * 2 / 3 - bootNow(); }

bool KeptSession::isLost() const { return lost_ || (!neverExpires() && timeLeft() <= 0s); }

// A session that still waits for its lock protects no work, and its Contender replaces it if it is lost.
bool KeptSession::isReliedOn() const { return lock_ || purpose_ == Purpose::EphemeralKeys; }

MonotonicTime KeptSession::expiresAt() const {
  const std::lock_guard guard(mutex_);
  const MonotonicTime now = Clock::now();
  return now + (renewedAt_ + options_.ttl - bootNow());
}

std::optional<ClientError> KeptSession::lastError() const {
  const std::lock_guard guard(mutex_);
  if (!isLost()) return std::nullopt;
  if (renewalError_ || !access_ || access_->tokenFile.empty()) return renewalError_;
  // The clock has ended the session while the renewal still waits for a new token.
  const auto refusal = http::TokenFile::named(access_->tokenFile).refusal();
  return refusal ? std::optional(Attempts(false).refused(*refusal)) : std::nullopt;
}

// The session is renewed after a third of its TTL.
void KeptSession::keep() {
  std::unique_lock guard(mutex_);
  while (!ending_ && !isLost()) {
    const MonotonicTime begun = bootNow();
    if (const Duration left = renewedAt_ + options_.ttl / 3 - begun; left > 0s) {
      wakeRenewer_.wait_for(guard, isReliedOn() ? std::min(left, kMaxSleep) : left);
      continue;
    }
    const MonotonicTime giveUpAt = endOf(timeLeft());
    const LogIndex lock = lock_;
    renewing_ = true;
    wakeReporter_.notify_all();
    guard.unlock();
    const bool renewed = renew(lock, giveUpAt);
    guard.lock();
    renewing_ = false;
    lost_ = !renewed || isLost();  // A late response does not undo a loss.
    // The TTL counts from before the request, so that it never ends later here than in the cluster.
    if (!lost_) renewedAt_ = begun;
  }
  wakeReporter_.notify_all();
}

// Between the renewals, the other thread notices a loss.
void KeptSession::reportLoss() {
  std::unique_lock guard(mutex_);
  while (!ending_ && !isLost()) {
    if (renewing_)
      wakeReporter_.wait_for(guard, std::min(timeLeft(), kMaxSleep));
    else
      wakeReporter_.wait(guard);
  }
  if (ending_ || !isReliedOn()) return;
  guard.unlock();
  options_.onLost();
}

// Retries through an outage until `until`. Returns false if the cluster has not responded by then, if it
// refuses the renewal, or if the session no longer holds `lock`. A `lock` of 0 means that none is held yet.
bool KeptSession::renew(LogIndex lock, MonotonicTime until) {
  try {
    const NodeRequest request{.method = http::Method::post,
                              .target = "/v1/sessions/" + id_ + "/renew",
                              .silence = std::max<Duration>(options_.ttl / 9, 100ms)};
    const http::ClientAnswer session = ask(*renewals_, request, until);
    return !lock || hasLock(session, lock);
  } catch (const ClientError& error) {
    const std::lock_guard guard(mutex_);
    renewalError_ = error;
    return false;
  }
}

}  // namespace clusterkit
