// Notices that a store's node no longer gets the changes of the cluster.
#pragma once

#include <optional>

#include "cluster/model/stores.hpp"

namespace clusterkit {

// StaleMapWatch counts the ticks since another store has shown a newer epoch than the node's. The owners
// refuse the writes of a primary with such a map (rule RefuseOlderEpoch), so that primary has to give way.
// Use it on the store's loop.
class StaleMapWatch {
 public:
  void sawNewerEpoch() { staleTicks_ = staleTicks_.value_or(0); }
  void onNewMap() { staleTicks_.reset(); }
  // Call this once per tick. Returns true after every kStoreTimeoutTicks ticks with a stale map.
  bool tick() { return staleTicks_ && ++*staleTicks_ % kStoreTimeoutTicks == 0; }

 private:
  std::optional<int> staleTicks_;
};

}  // namespace clusterkit
