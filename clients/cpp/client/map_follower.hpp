// A client's copy of the cluster map.
#pragma once

#include <clusterkit/client.hpp>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "clients/cpp/client/connections.hpp"
#include "clients/cpp/client/map_age.hpp"
#include "clients/cpp/client/primary_lease.hpp"
#include "clients/cpp/client/stale_notifier.hpp"
#include "clients/cpp/client/topology.hpp"

namespace clusterkit {

// LeasedMap keeps a map and its lease together, because a renewal says nothing about an earlier map.
struct LeasedMap : Topology {
  PrimaryLease lease;

  // Returns `partition`. Throws the ClientError "stale_map" if its primary is local and has no lease.
  const Partition& checked(const Partition& partition) const;
};

// MapFollower keeps the map current by long polls for its changes. Its thread starts on first use.
// Any thread may use it.
class MapFollower {
 public:
  // It uses allowStalePrimary, maxAge and onStale of `options`. onStale is called as by a StaleNotifier, from
  // the first map on.
  MapFollower(const std::vector<std::string>& addresses, Access access, const ClientOptions& options = {});
  ~MapFollower();
  MapFollower(const MapFollower&) = delete;
  MapFollower& operator=(const MapFollower&) = delete;

  // Returns the newest known map. It waits only for the first map, and throws ClientError if none arrives
  // within `limit`.
  std::shared_ptr<const LeasedMap> map(Duration limit);
  // Works like map(), but throws the ClientError "stale_map" if the map is older than `maxAge`.
  std::shared_ptr<const LeasedMap> currentMap(Duration limit);
  using Wanted = std::function<bool(const Topology&)>;
  // Waits for a map that satisfies `wanted`. Returns null if there is none within `limit`.
  std::shared_ptr<const LeasedMap> mapThat(const Wanted& wanted, Duration limit);

 private:
  void follow();
  void poll(Duration limit);
  bool take(const http::ClientAnswer& response, MonotonicTime sentAt);

  // Only the thread uses nodes_, latest_ and cursor_. The destructor aborts the connections.
  Connections nodes_;
  // This is the same as map_, except while the first read is repeated. cursor_ belongs to it.
  std::shared_ptr<const LeasedMap> latest_;
  std::string cursor_;
  const bool allowsStalePrimary_;
  MapAge age_;
  std::optional<StaleNotifier> notifier_;
  // The mutex guards the members below.
  std::mutex mutex_;
  std::condition_variable changed_;
  std::shared_ptr<const LeasedMap> map_;
  // This is the last failure, which map() throws while there is no map.
  ClientError problem_;
  std::thread thread_;
};

}  // namespace clusterkit
