// Implements the public GroupRouter, which keeps a group's map current by long polls.
#include <clusterkit/group_router.hpp>

#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

#include "base/units.hpp"
#include "clients/cpp/client/attempts.hpp"
#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/groups/group_map.hpp"
#include "clients/cpp/client/requests.hpp"
#include "clients/cpp/client/thread_without_signals.hpp"
#include "http/common/query.hpp"
#include "os/fork.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kMapWait = 3s, kMapTimeout = 2s;
constexpr Duration kMapPause = 250ms;     // This pause follows an outdated map or a missing group.
constexpr Duration kMapFailedPause = 1s;  // This pause follows an error.

// FollowedGroup holds the map and the thread that updates it.
struct FollowedGroup {
  FollowedGroup(const std::vector<std::string>& addresses, const std::string& group, Access access,
                Duration timeout)
      : path("/v1/groups/" + http::percentEncode(group)), connections(addresses, std::move(access)) {
    // An empty name would address another route.
    if (group.empty()) throw ClientError("invalid", "a group's name must not be empty");
    refresh(endOf(timeout));
    thread = threadWithoutSignals([this] { follow(); });
  }
  ~FollowedGroup() {
    connections.abort();
    thread.join();
  }

  void follow() {
    while (!connections.aborted()) {
      try {
        if (!refresh(endOf(2 * (kMapWait + kMapTimeout)))) connections.pause(kMapPause);
      } catch (const ClientError& error) {
        publish(std::nullopt, error);
        connections.moveOn();
        connections.pause(kMapFailedPause);
      }
    }
  }

  http::ClientAnswer poll(MonotonicTime until) {
    NodeRequest changes{.target = path + "/map", .silence = kMapTimeout};
    if (!map.cursor.empty()) {
      changes.target += "?wait=" + formatDuration(kMapWait) + "&since=" + map.cursor;
      changes.silence += kMapWait;
    }
    return ask(connections, changes, until, {404});
  }

  // Returns false if the next request would not wait at the node. Only the calling thread changes the map, so
  // it reads the map without the mutex.
  bool refresh(MonotonicTime until) {
    const http::ClientAnswer response = poll(until);
    if (response.status == 404) {
      publish(GroupMap{map.cluster, map.version, 0, {}}, Attempts(false).refused(response));
      return false;
    }
    GroupMap received = read([&response] { return parseGroupMap(response); });
    if (received.isOlderThan(map)) {
      connections.moveOn();
      return false;
    }
    publish(std::move(received), std::nullopt);
    return true;
  }

  // The old map is freed after the mutex is released.
  void publish(std::optional<GroupMap> newer, std::optional<ClientError> error) {
    const std::lock_guard guard(mutex);
    if (newer) map.apply(*newer);
    problem = std::move(error);
    changed.notify_all();
  }

  const std::string path;
  Connections connections;
  std::mutex mutex;  // guards map and problem
  std::condition_variable changed;
  GroupMap map;
  std::optional<ClientError> problem;
  std::thread thread;
};

}  // namespace

struct GroupRouter::Parts {
  Parts(const std::vector<std::string>& addresses, const std::string& group, const ClientOptions& client)
      : followed([addresses, group, access = accessOf(client, addresses), timeout = client.timeout] {
          return std::make_unique<FollowedGroup>(addresses, group, access, timeout);
        }) {}

  PerProcess<FollowedGroup> followed;
};

GroupRouter::GroupRouter(std::vector<std::string> addresses, std::string group, ClientOptions client)
    : parts_(std::make_unique<Parts>(addresses, group, client)) {}

GroupRouter::~GroupRouter() = default;

std::optional<GroupOwner> GroupRouter::owner(std::string_view key, Duration wait) const {
  std::unique_lock guard(parts_->followed->mutex);
  std::optional<GroupOwner> found;
  const auto isHeld = [&] { return (found = parts_->followed->map.owner(key)).has_value(); };
  if (!isHeld() && wait > Duration{}) parts_->followed->changed.wait_until(guard, endOf(wait), isHeld);
  return found;
}

std::optional<std::string> GroupRouter::partitionOf(std::string_view key) const {
  const std::lock_guard guard(parts_->followed->mutex);
  return parts_->followed->map.partitionOf(key);
}

std::optional<ClientError> GroupRouter::problem() const {
  const std::lock_guard guard(parts_->followed->mutex);
  return parts_->followed->problem;
}

}  // namespace clusterkit
