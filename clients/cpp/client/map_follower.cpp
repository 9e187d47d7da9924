#include "clients/cpp/client/map_follower.hpp"

#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/requests.hpp"
#include "os/alarm.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// After this long, a failure is recorded for the callers that wait for a map.
constexpr Duration kTry = 3s;
constexpr Duration kRetry = 30s;       // The next attempt has more time, because a large map may need it.
constexpr auto kPause = 100ms;         // This pause follows a failure.
constexpr auto kPauseAfterLag = 50ms;  // It does not grow, because all nodes lag during an election.

}  // namespace

const Partition& LeasedMap::checked(const Partition& partition) const {
  if (lease.permits(partition.primary, bootNow())) return partition;
  throw ClientError("stale_map", partition.primary + " was the primary of " + partition.id +
                                     ", but no quorum confirms that it still is");
}

MapFollower::MapFollower(const std::vector<std::string>& addresses, Access access,
                         const ClientOptions& options)
    : nodes_(addresses, std::move(access)),
      allowsStalePrimary_(options.allowStalePrimary),
      age_(options.maxAge),
      problem_("unreachable", "no node has responded yet") {
  if (options.onStale) notifier_.emplace([this] { return age_.timeLeft(bootNow()); }, options.onStale);
}

MapFollower::~MapFollower() {
  if (notifier_) notifier_->stop();
  {
    const std::lock_guard lock(mutex_);
    nodes_.abort();
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

std::shared_ptr<const LeasedMap> MapFollower::map(Duration limit) {
  if (auto known = mapThat([](const Topology&) { return true; }, limit)) return known;
  const std::lock_guard lock(mutex_);
  throw problem_;
}

std::shared_ptr<const LeasedMap> MapFollower::currentMap(Duration limit) {
  auto known = map(limit);
  if (!age_.isLimited()) return known;
  const std::lock_guard lock(mutex_);
  if (age_.isStale(bootNow()))
    throw ClientError("stale_map",
                      "the partition map is older than maxAge: no node with a quorum has confirmed it");
  return map_;
}

std::shared_ptr<const LeasedMap> MapFollower::mapThat(const Wanted& wanted, Duration limit) {
  std::unique_lock lock(mutex_);
  if (!thread_.joinable()) thread_ = std::thread([this] { follow(); });
  const bool found = changed_.wait_until(lock, endOf(limit), [&] { return map_ && wanted(*map_); });
  return found ? map_ : nullptr;
}

void MapFollower::follow() {
  for (Duration limit = kTry; !nodes_.aborted();) {
    try {
      poll(limit);
      limit = kTry;
    } catch (const ClientError& error) {
      limit = kRetry;
      std::unique_lock lock(mutex_);
      problem_ = error;
      changed_.wait_for(lock, kPause, [this] { return nodes_.aborted(); });
    }
  }
}

void MapFollower::poll(Duration limit) {
  const std::string target = mapChangesTarget(cursor_);
  const bool waits = map_ != nullptr;
  MonotonicTime sentAt;
  const MonotonicTime until = endOf(waits ? EventFeed::kTurn + limit : limit);
  const auto build = [&] {
    sentAt = bootNow();
    NodeRequest request{.target = target};
    if (!waits) return request;
    const Duration maxWait = latest_->lease.wait(age_.wait(EventFeed::kTurn), sentAt);
    const Duration wait = std::clamp<Duration>(until - std::chrono::steady_clock::now(), 0s, maxWait);
    request.target += "&wait=" + std::to_string(wait / 1ms) + "ms";
    request.silence = wait + latest_->lease.grace(age_.grace(request.silence, sentAt), sentAt);
    return request;
  };
  const http::ClientAnswer response = buildAndAsk(nodes_, build, waits ? until + kTry : until);
  if (take(response, sentAt)) return;
  nodes_.moveOn();
  nodes_.pause(kPauseAfterLag);
}

// Returns false if the response is older than the known map, or too old for the maximum age or the lease.
bool MapFollower::take(const http::ClientAnswer& response, MonotonicTime sentAt) {
  const auto askFor = [this](const std::string& target) {
    return ask(nodes_, {.target = target}, endOf(kTry));
  };
  // This reference also keeps the old map from being freed under the mutex.
  const auto known = latest_ ? latest_ : std::make_shared<const LeasedMap>();
  const MapUpdate update = read(
      [&] { return parseMapUpdate(response, JsonBody(response.body), known->partitions.size(), askFor); });
  LeasedMap next{read([&] { return known->with(update); }), known->lease};
  if (latest_ && !isNewer(next, *known)) return false;
  next.lease.setLocalNode(nodes_.localNode());
  const bool isRenewed = allowsStalePrimary_ || next.lease.renew(sentAt, response, next);
  const bool isFirst = !latest_;
  latest_ = std::make_shared<const LeasedMap>(std::move(next));
  cursor_ = update.cursor;
  // The request has made an idle node renew its lease, so the callers wait for one more response.
  if (isFirst && latest_->lease.isShort(bootNow())) {
    nodes_.pause(PrimaryLease::kMinWait);
    return true;
  }
  const std::lock_guard lock(mutex_);
  map_ = latest_;
  const bool isRecent = age_.confirm(sentAt, response);
  if (notifier_) notifier_->start();
  changed_.notify_all();
  return isRecent && isRenewed;
}

}  // namespace clusterkit
