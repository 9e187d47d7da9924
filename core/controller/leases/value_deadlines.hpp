// When each value with a ttl ends, by this node's monotonic clock. Pure.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>

#include "base/deadlines.hpp"
#include "cluster/model/state.hpp"
#include "cluster/values/value_ttl.hpp"

namespace clusterkit {

class ValueDeadlines {
 public:
  // After every applied batch, and after a snapshot.
  void onState(const ClusterState& state, std::span<const std::shared_ptr<const ClusterEvent>> events,
               MonotonicTime now);
  // After a snapshot the values get their deadlines in slices. While this is true, call scanMore() in later turns.
  bool isScanning() const { return scanFrom_.has_value(); }
  // `state` is the last one that it was given.
  void scanMore(const ClusterState& state);
  MonotonicTime next() const { return deadlines_.next(); }
  // One command's worth of the values whose time is over, each once. `state` is the last one that it was given.
  ExpireValues takeDue(const ClusterState& state, MonotonicTime now);
  // Those of them that are still there are due `again`.
  void putBack(const ClusterState& state, const ExpireValues& taken, MonotonicTime again);

 private:
  Deadlines deadlines_;  // by key
  EventSeq nextEvent_;
  std::optional<std::string> scanFrom_;  // the first key that may lack its deadline
  MonotonicTime scanStart_{};
};

}  // namespace clusterkit
