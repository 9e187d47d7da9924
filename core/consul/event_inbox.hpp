// Selects the user events that are addressed to one node.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit::consul {

// Throws RequestError if a filter of the event is not a valid pattern.
void requireValidFilters(const UserEvent& event);

// Each event is matched only once, so that later changes of the node's services neither add nor remove it: a
// watcher would run its handler again. The class is thread-safe.
class EventInbox {
 public:
  using Events = std::vector<UserEvent>;  // the oldest first

  // Returns the events of `state` that are addressed to `node`. Every call must name the same node.
  std::shared_ptr<const Events> eventsIn(const ClusterState& state, std::string_view node);

 private:
  std::mutex mutex_;
  std::uint64_t hash_ = 0;                    // the hash of the events that were matched last
  std::set<std::string> taken_, passedOver_;  // the ids of those events, by result
  std::shared_ptr<const Events> events_ = std::make_shared<const Events>();
};

}  // namespace clusterkit::consul
