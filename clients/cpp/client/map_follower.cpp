#include "clients/cpp/client/map_follower.hpp"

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

// The feed has the events that change the map, but not those of keys, which may change all the time.
MapFollower::MapFollower(const std::vector<std::string>& addresses, Access access,
                         const ClientOptions& options)
    : feed_(addresses,
            {"node_join", "node_rejoin", "node_leave", "partition_change", "partition_released",
             "partition_ready", "service_change"},
            std::move(access)),
      allowsStalePrimary_(options.allowStalePrimary),
      age_(options.maxAge),
      problem_("unreachable", "no node has responded yet") {
  if (options.onStale) notifier_.emplace([this] { return age_.timeLeft(bootNow()); }, options.onStale);
}

MapFollower::~MapFollower() {
  if (notifier_) notifier_->stop();
  {
    const std::lock_guard lock(mutex_);
    feed_.connections().abort();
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
  for (Duration limit = kTry; !feed_.connections().aborted();) {
    try {
      if (!pollChanges(limit)) pollWholeMap(limit);
      limit = kTry;
    } catch (const ClientError& error) {
      limit = kRetry;
      std::unique_lock lock(mutex_);
      problem_ = error;
      changed_.wait_for(lock, kPause, [this] { return feed_.connections().aborted(); });
    }
  }
}

// Returns false if the node lacks the route.
bool MapFollower::pollChanges(Duration limit) {
  Connections& nodes = feed_.connections();
  const std::string before = position_.cursor, target = position_.changesTarget();
  const bool waits = map_ && !before.empty();
  MonotonicTime sentAt;
  const MonotonicTime until = endOf(waits ? EventFeed::kTurn + limit : limit);
  const auto poll = [&] {
    sentAt = bootNow();
    NodeRequest request{.target = target};
    if (!waits) return request;
    const Duration maxWait = latest_->lease.wait(age_.wait(EventFeed::kTurn), sentAt);
    const Duration wait = std::clamp<Duration>(until - std::chrono::steady_clock::now(), 0s, maxWait);
    request.target += "&wait=" + std::to_string(wait / 1ms) + "ms";
    request.silence = wait + latest_->lease.grace(age_.grace(request.silence, sentAt), sentAt);
    return request;
  };
  const http::ClientAnswer response = buildAndAsk(nodes, poll, waits ? until + kTry : until, {404});
  if (response.status == 404) return false;
  if (!take(response, sentAt))
    tryAnotherNode();
  else if (waits && position_.cursor == before)
    nodes.afterQuietPoll();
  return true;
}

// The feed is positioned first, so that no change is missed. The wait is limited, because some changes
// have no event, such as the start of a drain.
void MapFollower::pollWholeMap(Duration limit) {
  const LogIndex least = feed_.beginNow(endOf(limit));
  const MonotonicTime sentAt = bootNow();
  const http::ClientAnswer response = ask(
      feed_.connections(), {.target = "/cluster", .headers = position_.conditions()}, endOf(limit), {304});
  if ((response.status == 304 ? age_.confirm(sentAt, response) : take(response, sentAt)) &&
      indexOf(response) >= least)
    feed_.next(endOf(age_.wait(EventFeed::kTurn)));
  else
    tryAnotherNode();
}

// Returns false if the response is older than the known map, or too old for the maximum age or the lease.
bool MapFollower::take(const http::ClientAnswer& response, MonotonicTime sentAt) {
  const auto askFor = [this](const std::string& target) {
    return ask(feed_.connections(), {.target = target}, endOf(kTry));
  };
  // This reference also keeps the old map from being freed under the mutex.
  const auto known = latest_ ? latest_ : std::make_shared<const LeasedMap>();
  const MapUpdate update = read(
      [&] { return parseMapUpdate(response, JsonBody(response.body), known->partitions.size(), askFor); });
  LeasedMap next{read([&] { return known->with(update); }), known->lease};
  if (latest_ && !isNewer(next, *known)) return false;
  next.lease.setLocalNode(feed_.connections().localNode());
  const bool isRenewed = allowsStalePrimary_ || next.lease.renew(sentAt, response, next);
  const bool isFirst = !latest_;
  latest_ = std::make_shared<const LeasedMap>(std::move(next));
  position_ = update.position;
  // The request has made an idle node renew its lease, so the callers wait for one more response.
  if (isFirst && latest_->lease.isShort(bootNow())) {
    feed_.connections().pause(PrimaryLease::kMinWait);
    return true;
  }
  const std::lock_guard lock(mutex_);
  map_ = latest_;
  const bool isRecent = age_.confirm(sentAt, response);
  if (notifier_) notifier_->start();
  changed_.notify_all();
  return isRecent && isRenewed;
}

void MapFollower::tryAnotherNode() {
  feed_.connections().moveOn();
  feed_.connections().pause(kPauseAfterLag);
}

}  // namespace clusterkit
