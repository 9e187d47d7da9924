// The library's Lock: a session that is kept, and the key that it holds.
#include <clusterkit/lock.hpp>

#include <algorithm>
#include <mutex>
#include <optional>
#include <utility>

#include "base/json_body.hpp"
#include "client/attempts.hpp"
#include "client/event_feed.hpp"
#include "client/kept_session.hpp"
#include "client/requests.hpp"
#include "http/client/error_response.hpp"
#include "http/common/query.hpp"
#include "os/random.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

bool tellsOfRelease(const NodeEvent& event, const std::string& key) {
  if (event.type == "gap") return true;  // it may be among the lost ones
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

  void begin() {
    auto begun = std::make_unique<KeptSession>(addresses, options, access, client.timeout);
    const std::lock_guard guard(mutex);
    session = std::move(begun);
  }
  // From now on nothing is held. The session ends when the caller lets go of it.
  std::unique_ptr<KeptSession> takeSession() {
    const std::lock_guard guard(mutex);
    return std::move(session);
  }

  // `what`: "acquire" or "release". The value stays as it is.
  http::ClientAnswer put(const std::string& what, const std::string& id, Duration limit) {
    const NodeRequest request{.method = http::Method::put,
                              .target = "/v1/kv/" + http::percentEncode(key) + "?" + what + "=" + id,
                              .headers = {{"Idempotency-Key", hex64(random64()) + hex64(random64())}}};
    return ask(connections, request, endOf(limit), {409});
  }

  Attempt attempt() {
    const http::ClientAnswer answer = put("acquire", session->id(), client.timeout);
    if (answer.status != 409) {
      const std::lock_guard guard(mutex);
      index = LogIndex(answer.number(http::kLockIndexHeader).value_or(0));
      return session->hold(index) ? Attempt::Acquired : Attempt::SessionEnded;
    }
    const auto refusal = http::refusalIn(answer);
    const std::string code = refusal ? refusal->code : "";
    if (code == "no_session") return Attempt::SessionEnded;
    if (code != "locked" && code != "lock_delayed") throw Attempts(true).refused(answer);
    delayed.reset();
    if (code == "lock_delayed")
      delayed = endOf(std::chrono::seconds(answer.number("Retry-After").value_or(1)));
    return Attempt::Refused;
  }

  // Until another attempt is worth it, or it is `until`.
  void wait(EventFeed& feed, MonotonicTime until) const {
    const MonotonicTime end = std::min(until, delayed.value_or(until));
    const auto isFree = [this](const NodeEvent& event) { return tellsOfRelease(event, key); };
    while (Clock::now() < end) {
      const std::vector<NodeEvent> events = feed.next(end);
      if (!delayed && std::any_of(events.begin(), events.end(), isFree)) return;
    }
  }

  // Events are asked for only when the lock is not free, and then before the next attempt, so that no release is missed.
  bool acquire(MonotonicTime until) {
    std::optional<EventFeed> feed;
    for (;;) {
      if (!session || session->lost()) {
        takeSession();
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
        feed->beginNow(endOf(client.timeout));
      }
    }
  }

  const std::vector<std::string> addresses;
  const std::string key;
  const LockOptions options;
  const ClientOptions client;
  const Access access;
  Connections connections;
  std::optional<MonotonicTime> delayed;  // nobody gets the lock before
  mutable std::mutex mutex;              // guards what follows, which only the caller's thread changes
  std::unique_ptr<KeptSession> session;
  LogIndex index;
};

Lock::Lock(std::vector<std::string> addresses, std::string key, LockOptions options, ClientOptions client)
    : parts_(std::make_unique<Parts>(std::move(addresses), std::move(key), std::move(options),
                                     std::move(client))) {}

Lock::~Lock() {
  try {
    release();
  } catch (const ClientError&) {
    // Others can have it when its time is over.
  }
}

bool Lock::acquire(Duration wait) {
  try {
    if (parts_->acquire(endOf(wait))) return true;
  } catch (const ClientError&) {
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
  const std::lock_guard guard(parts_->mutex);
  return parts_->session && parts_->session->holds() && !parts_->session->lost();
}

LogIndex Lock::index() const {
  const std::lock_guard guard(parts_->mutex);
  return parts_->index;
}

WriteFence Lock::fence() const { return {{}, parts_->key, index().value}; }

MonotonicTime Lock::heldUntil() const {
  const std::lock_guard guard(parts_->mutex);
  return parts_->session ? parts_->session->livesUntil() : MonotonicTime{};
}

}  // namespace clusterkit
