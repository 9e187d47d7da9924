// The user events that are for one node. Each is judged once, so that it neither comes nor goes with later changes of the
// node's services: a watcher would run its handler again. [any]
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

// Throws RequestError.
void requireValidFilters(const UserEvent& event);

class EventInbox {
 public:
  using Events = std::vector<UserEvent>;  // the oldest first

  std::shared_ptr<const Events> eventsIn(const ClusterState& state, std::string_view node);

 private:
  std::mutex mutex_;
  std::uint64_t hash_ = 0;                    // of the events that were judged
  std::set<std::string> taken_, passedOver_;  // their ids
  std::shared_ptr<const Events> events_ = std::make_shared<const Events>();
};

}  // namespace clusterkit::consul
