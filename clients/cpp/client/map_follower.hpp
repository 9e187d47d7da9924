// The map of the cluster, kept fresh by the events. Any thread.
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

#include "clients/cpp/client/event_feed.hpp"
#include "clients/cpp/client/topology.hpp"

namespace clusterkit {

class MapFollower {
 public:
  MapFollower(const std::vector<std::string>& addresses, Access access);
  ~MapFollower();
  MapFollower(const MapFollower&) = delete;
  MapFollower& operator=(const MapFollower&) = delete;

  // The newest map that is known. Waits for the first one only, and throws ClientError when no node has told it in time.
  std::shared_ptr<const Topology> map(Duration limit);
  // The first map that is `wanted`; null when there was none in time.
  using Wanted = std::function<bool(const Topology&)>;
  std::shared_ptr<const Topology> mapThat(const Wanted& wanted, Duration limit);

 private:
  void follow();
  bool refresh(LogIndex least);
  void publish(Topology map);

  EventFeed feed_;    // of the thread
  std::string etag_;  // of map_; of the thread
  std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  std::shared_ptr<const Topology> map_;
  ClientError problem_;  // why there is no map yet
  std::thread thread_;   // begins with the first question
};

}  // namespace clusterkit
