#include "clients/cpp/client/map_follower.hpp"

#include "clients/cpp/client/requests.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// After this long, a failure is recorded for the callers that wait for a map.
constexpr Duration kTry = 3s;
constexpr auto kPause = 100ms;    // This pause follows a failure.
constexpr auto kLagPause = 20ms;  // This pause follows an outdated map.

}  // namespace

// Follows the events that change the map, but not those of keys, which may change all the time.
MapFollower::MapFollower(const std::vector<std::string>& addresses, Access access)
    : feed_(addresses,
            {"node_join", "node_rejoin", "node_leave", "partition_change", "partition_released",
             "partition_ready", "service_change"},
            std::move(access)),
      problem_("unreachable", "no node has responded yet") {}

MapFollower::~MapFollower() {
  {
    const std::lock_guard lock(mutex_);
    feed_.connections().abort();
  }
  changed_.notify_all();
  if (thread_.joinable()) thread_.join();
}

std::shared_ptr<const Topology> MapFollower::map(Duration limit) {
  if (auto known = mapThat([](const Topology&) { return true; }, limit)) return known;
  const std::lock_guard lock(mutex_);
  throw problem_;
}

std::shared_ptr<const Topology> MapFollower::mapThat(const Wanted& wanted, Duration limit) {
  std::unique_lock lock(mutex_);
  if (!thread_.joinable()) thread_ = std::thread([this] { follow(); });
  const bool found = changed_.wait_until(lock, endOf(limit), [&] { return map_ && wanted(*map_); });
  return found ? map_ : nullptr;
}

void MapFollower::follow() {
  while (!feed_.connections().aborted()) {
    try {
      LogIndex least = feed_.beginNow(endOf(kTry));
      // The map is refreshed after each page, even an empty one, because some changes have no event, such as
      // the start of a drain.
      while (refresh(least)) {
        const std::vector<NodeEvent> events = feed_.next(endOf(EventFeed::kTurn));
        least = events.empty() ? LogIndex() : events.back().index;
      }
    } catch (const ClientError& error) {
      std::unique_lock lock(mutex_);
      problem_ = error;
      changed_.wait_for(lock, kPause, [this] { return feed_.connections().aborted(); });
    }
  }
}

// Requests the map until it is at least as new as `least`, because the node may lag behind the one that
// reported the event. Returns false if another cluster, with other events, now responds at these addresses.
bool MapFollower::refresh(LogIndex least) {
  const auto askFor = [this](const std::string& target, const std::vector<http::Header>& headers = {}) {
    return ask(feed_.connections(), {.target = target, .headers = headers}, endOf(kTry), {304});
  };
  for (;; std::this_thread::sleep_for(kLagPause)) {
    std::vector<http::Header> known;
    if (!etag_.empty()) known.push_back({"If-None-Match", etag_});
    const http::ClientAnswer answer = askFor("/cluster", known);
    if (answer.status == 200) {
      Topology told = read([&] { return parseTopology(answer, askFor); });
      const bool isFirst = map_ == nullptr;
      if (isFirst || isNewer(told, *map_)) {
        const bool isOther = !isFirst && told.cluster != map_->cluster;
        const std::string* etag = answer.headers.find("ETag");
        etag_ = etag != nullptr ? *etag : "";
        publish(std::move(told));
        if (isOther) return false;
      }
    }
    if (indexOf(answer) >= least) return true;
    feed_.connections().moveOn();
  }
}

void MapFollower::publish(Topology map) {
  const std::lock_guard lock(mutex_);
  map_ = std::make_shared<const Topology>(std::move(map));
  changed_.notify_all();
}

}  // namespace clusterkit
