// Implements the public Election as a Contender that writes a value, and its LeaderObserver.
#include <clusterkit/election.hpp>

#include <mutex>
#include <utility>

#include "base/text.hpp"
#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/locks/contender.hpp"
#include "clients/cpp/client/requests.hpp"
#include "http/common/query.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// An observer's read that begins at the end of the wait has this long.
constexpr Duration kLastRead = 3s;
constexpr Duration kObserverPause = 200ms;

// A key that is not locked has no leader, whatever its value is.
std::optional<Leader> readLeader(Connections& connections, const std::string& key, MonotonicTime until) {
  http::ClientAnswer response =
      ask(connections, {.target = "/v1/kv/" + http::percentEncode(key)}, until, {404});
  const auto index = response.number(http::kLockIndexHeader);
  if (!index) return std::nullopt;
  return Leader{std::move(response.body), LogIndex(*index)};
}

}  // namespace

// A watch on the key says when to read the leader. Its changes lack the lock, and may come from a node that
// lags, so their content is not used.
struct LeaderObserver::Parts {
  Parts(const std::vector<std::string>& addresses, const Access& access, std::string name)
      : key(std::move(name)), connections(addresses, access) {}
  ~Parts() {
    connections.abort();
    const std::lock_guard guard(inNext.get());
  }
  Parts(const Parts&) = delete;
  Parts& operator=(const Parts&) = delete;

  // The first poll only gets a cursor. It precedes the first read, so that no change is missed.
  void poll(MonotonicTime until) {
    const std::string target = "/v1/watch?key=" + http::percentEncode(key);
    const http::ClientAnswer response =
        cursor.empty() ? ask(connections, {.target = target + "&wait=0s"}, until + kLastRead)
                       : longPoll(connections, target + "&cursor=" + http::percentEncode(cursor), until);
    auto [next, hasChanges] = read([&] {
      const JsonBody page(response.body);
      return std::pair(page.requiredText("cursor"), !page.objects("changes").empty());
    });
    const ForkGuard whole;
    mustRead = hasChanges || cursor.empty();
    cursor = std::move(next);
  }

  // Returns true if `state` has changed.
  bool advance(MonotonicTime until) {
    if (!mustRead) poll(until);
    if (!mustRead) return false;
    std::optional<Leader> leader = readLeader(connections, key, std::max(until, Clock::now()) + kLastRead);
    const ForkGuard whole;
    mustRead = false;
    if (state && state->leader == leader) return false;
    state = ElectionState{std::move(leader)};
    return true;
  }

  const std::string key;
  Connections connections;
  std::string cursor;
  bool mustRead = false;               // The key may have changed since the last read.
  std::optional<ElectionState> state;  // This is what next() has returned last.
  PerProcess<std::mutex> inNext;       // next() holds this mutex, so that the destructor can wait for it.
};

LeaderObserver::LeaderObserver(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}
LeaderObserver::~LeaderObserver() = default;
LeaderObserver::LeaderObserver(LeaderObserver&& other) noexcept = default;
LeaderObserver& LeaderObserver::operator=(LeaderObserver&& other) noexcept = default;

std::optional<ElectionState> LeaderObserver::next(Duration wait) {
  Parts& parts = *parts_;
  const std::lock_guard guard(parts.inNext.get());
  const MonotonicTime until = endOf(wait);
  while (!parts.connections.aborted()) {
    try {
      if (parts.advance(until)) return parts.state;
    } catch (const OutageError&) {
      if (Clock::now() < until) parts.connections.pause(kObserverPause);
    }
    if (Clock::now() >= until) break;
  }
  return std::nullopt;
}

void LeaderObserver::stop() { parts_->connections.abort(); }

struct Election::Parts {
  Parts(std::vector<std::string> nodes, std::string name, LockOptions options, const ClientOptions& client)
      : addresses(std::move(nodes)),
        key(std::move(name)),
        timeout(client.timeout),
        access(accessOf(client, addresses)),
        reads(addresses, access),
        contender(addresses, key, std::move(options), access, timeout, KeptSession::Purpose::Election) {}

  const std::vector<std::string> addresses;
  const std::string key;
  const Duration timeout;
  const Access access;
  Connections reads;
  Contender contender;
  std::string value;                  // This is the value of the latest campaign.
  PerProcess<std::mutex> inCampaign;  // campaign() holds this mutex, so that the destructor can wait for it.
};

Election::Election(std::vector<std::string> addresses, std::string key, LockOptions options,
                   ClientOptions client)
    : parts_(std::make_unique<Parts>(std::move(addresses), std::move(key), std::move(options), client)) {}

Election::~Election() {
  stop();
  const std::lock_guard guard(parts_->inCampaign.get());
  parts_->contender.releaseQuietly();
}

bool Election::campaign(const std::string& value, Duration wait) {
  if (value.empty())
    throw ClientError("invalid", "a candidate's value must not be empty; use its address or name");
  Parts& parts = *parts_;
  const std::lock_guard guard(parts.inCampaign.get());
  if (parts.contender.stopped()) return false;
  if (parts.contender.held()) {
    if (value == parts.value) return true;
    throw ClientError("invalid", "this candidate already leads with the value " + inQuotes(parts.value) +
                                     "; resign before you campaign with " + inQuotes(value));
  }
  parts.contender.release();
  parts.value = value;
  return parts.contender.acquire(value, wait);
}

void Election::resign() { parts_->contender.release(); }

void Election::stop() { parts_->contender.stop(); }

bool Election::leads() const { return parts_->contender.held(); }

LogIndex Election::index() const { return parts_->contender.index(); }

WriteFence Election::fence() const { return parts_->contender.fence(); }

std::optional<ClientError> Election::lastError() const { return parts_->contender.lastError(); }

MonotonicTime Election::leadsUntil() const { return parts_->contender.heldUntil(); }

std::optional<Leader> Election::leader() const {
  return readLeader(parts_->reads, parts_->key, endOf(parts_->timeout));
}

LeaderObserver Election::observe() const {
  return LeaderObserver(
      std::make_unique<LeaderObserver::Parts>(parts_->addresses, parts_->access, parts_->key));
}

}  // namespace clusterkit
