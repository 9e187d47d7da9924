// Implements the public Lock as a KeptSession and the key that it holds.
#include <clusterkit/lock.hpp>

#include <algorithm>
#include <atomic>
#include <mutex>
#include <optional>
#include <utility>

#include "base/json_body.hpp"
#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/kept_session.hpp"
#include "clients/cpp/client/requests.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"
#include "os/fork.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// A request that begins at the end of the wait has this long.
constexpr Duration kLastRequest = 3s;
constexpr Duration kOutagePause = 500ms;

bool tellsOfRelease(const NodeEvent& event, const std::string& key) {
  if (event.type == "gap") return true;  // The release may be among the lost events.
  const JsonBody told(event.json);
  return told.text("change") == "released" && told.text("key") == key && !told.has("space");
}

}  // namespace

struct Lock::Parts {
  enum class Attempt : std::uint8_t { Acquired, Refused, SessionEnded };

  Parts(std::vector<std::string> nodes, std::string name, LockOptions chosen, ClientOptions how)
      : addresses(std::move(nodes)),
        key(std::move(name)),
        options(std::move(chosen)),
        client(std::move(how)),
        access(accessOf(client, addresses)),
        connections(addresses, access) {
    if (key.empty()) throw ClientError("invalid", "a key must have 1 to 512 bytes, this one has 0");
  }

  // Returns the timeout for one request of acquire().
  Duration limit() const {
    return std::min(client.timeout, std::max<Duration>(last - Clock::now(), kGoodbye));
  }

  void begin() {
    auto begun = std::make_unique<KeptSession>(addresses, options, access, limit());
    const std::lock_guard guard(own->mutex);
    own->session = std::move(begun);
  }
  // Gives up the lock locally. The session ends when the caller destroys it.
  std::unique_ptr<KeptSession> takeSession() {
    const std::lock_guard guard(own->mutex);
    return std::move(own->session);
  }

  // `what` is "acquire" or "release". The key's value stays as it is.
  http::ClientAnswer put(const std::string& what, const std::string& id, Duration limit) {
    const NodeRequest request{.method = http::Method::put,
                              .target = "/v1/kv/" + http::percentEncode(key) + "?" + what + "=" + id,
                              .headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}}};
    return ask(connections, request, endOf(limit), {409});
  }

  Attempt attempt() {
    const http::ClientAnswer response = put("acquire", own->session->id(), limit());
    if (response.status != 409) {
      index = LogIndex(response.number(http::kLockIndexHeader).value_or(0));
      return own->session->hold(index) ? Attempt::Acquired : Attempt::SessionEnded;
    }
    const auto refusal = http::parseErrorResponse(response);
    const std::string code = refusal ? refusal->code : "";
    if (code == "no_session") return Attempt::SessionEnded;
    if (code != "locked" && code != "lock_delayed") throw Attempts(true).refused(response);
    delayed.reset();
    if (code == "lock_delayed")
      delayed = endOf(std::chrono::seconds(response.number("Retry-After").value_or(1)));
    return Attempt::Refused;
  }

  // Waits until another attempt may succeed, or until `until`.
  void wait(EventFeed& feed, MonotonicTime until) const {
    const MonotonicTime end = std::min(until, delayed.value_or(until));
    const auto isFree = [this](const NodeEvent& event) { return tellsOfRelease(event, key); };
    while (Clock::now() < end && !own->session->lost()) {
      const std::vector<NodeEvent> events = feed.next(std::min(end, endOf(options.ttl)));
      if (!delayed && std::any_of(events.begin(), events.end(), isFree)) return;
    }
  }

  // Events are requested only if the lock is taken. The feed then begins before the next attempt, so that no
  // release is missed.
  bool contend(MonotonicTime until) {
    std::optional<EventFeed> feed;
    for (;;) {
      if (!own->session || own->session->lost()) {
        takeSession();
        feed.reset();  // A cluster that was bootstrapped again numbers its events from the start.
        begin();
      }
      const Attempt made = attempt();
      if (made == Attempt::Acquired) return true;
      if (made == Attempt::SessionEnded) {
        takeSession();
        continue;
      }
      if (Clock::now() >= until) return false;
      if (feed) {
        wait(*feed, until);
      } else {
        feed.emplace(addresses, std::vector<std::string>{"session_change"}, access);
        feed->beginNow(endOf(limit()));
      }
    }
  }

  bool acquire(Duration wait) {
    const MonotonicTime until = endOf(wait);
    last = wait > 0s ? until + kLastRequest : MonotonicTime::max();
    for (bool told = false;;) {
      try {
        return contend(until);
      } catch (const OutageError& error) {
        if (Clock::now() >= until) throw;
        if (!std::exchange(told, true) && options.onOutage) options.onOutage(error);
      }
      connections.pause(std::clamp<Duration>(until - Clock::now(), 0s, kOutagePause));
    }
  }

  // The child of a fork does not inherit this part.
  struct Own {
    std::mutex mutex;  // The mutex guards the session, which only the caller's thread replaces.
    std::unique_ptr<KeptSession> session;
  };

  const std::vector<std::string> addresses;
  const std::string key;
  const LockOptions options;
  const ClientOptions client;
  const Access access;
  Connections connections;
  std::optional<MonotonicTime> delayed;  // Nobody can acquire the lock before this time.
  MonotonicTime last;                    // No request of acquire() runs much beyond this time.
  std::atomic<LogIndex> index = LogIndex();
  PerProcess<Own> own;
};

Lock::Lock(std::vector<std::string> addresses, std::string key, LockOptions options, ClientOptions client)
    : parts_(std::make_unique<Parts>(std::move(addresses), std::move(key), std::move(options),
                                     std::move(client))) {}

Lock::~Lock() {
  try {
    release();
  } catch (const ClientError&) {
    // Others can acquire the lock once the session has expired.
  }
}

bool Lock::acquire(Duration wait) {
  try {
    if (parts_->acquire(wait)) return true;
  } catch (...) {
    parts_->takeSession();
    throw;
  }
  parts_->takeSession();
  return false;
}

bool Lock::release() {
  const std::unique_ptr<KeptSession> session = parts_->takeSession();
  if (!session) return false;
  const bool lost = session->lost();
  try {
    return parts_->put("release", session->id(), lost ? kGoodbye : parts_->client.timeout).status != 409;
  } catch (const ClientError&) {
    if (!lost) throw;
    return false;
  }
}

bool Lock::held() const {
  const std::lock_guard guard(parts_->own->mutex);
  return parts_->own->session && parts_->own->session->holds() && !parts_->own->session->lost();
}

LogIndex Lock::index() const { return parts_->index; }

WriteFence Lock::fence() const { return {{}, parts_->key, index().value}; }

MonotonicTime Lock::heldUntil() const {
  const std::lock_guard guard(parts_->own->mutex);
  return parts_->own->session ? parts_->own->session->livesUntil() : MonotonicTime{};
}

}  // namespace clusterkit
