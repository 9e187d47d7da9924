// The deadlines of keys that have a TTL.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>

#include "base/deadlines.hpp"
#include "cluster/model/state.hpp"
#include "cluster/values/value_ttl.hpp"

namespace clusterkit {

// ValueDeadlines knows when each key expires, counted from when this node applied its write. It is pure: the
// caller passes the monotonic time. It is not thread-safe. Every `state` argument must be the state that was
// last passed to onState().
class ValueDeadlines {
 public:
  // Updates the deadlines. Call it after every applied batch of entries, and after a snapshot. If events are
  // missing, as after a snapshot, it starts a scan that gives every key its full TTL.
  void onState(const ClusterState& state, std::span<const std::shared_ptr<const ClusterEvent>> events,
               MonotonicTime now);
  // Returns true while a scan is unfinished. The caller must then call scanMore() in a later turn of the
  // loop.
  bool isScanning() const { return scanFrom_.has_value(); }
  // Sets the deadlines of the next slice of keys.
  void scanMore(const ClusterState& state);
  // Returns the earliest deadline, or MonotonicTime::max() if there is none.
  MonotonicTime next() const { return deadlines_.next(); }
  // Removes the deadlines of as many expired keys as fit one command, and returns that command. It may be
  // empty.
  ExpireValues takeDue(const ClusterState& state, MonotonicTime now);
  // Makes the keys of `taken` due at `again`, except those that have since been deleted or overwritten.
  void putBack(const ClusterState& state, const ExpireValues& taken, MonotonicTime again);

 private:
  Deadlines deadlines_;
  // This is the first event that onState() has not seen.
  EventSeq nextEvent_;
  // This is the first key that may lack its deadline. It is unset unless a scan is running.
  std::optional<std::string> scanFrom_;
  MonotonicTime scanStart_{};
};

}  // namespace clusterkit
