// When the leader raises the cluster's feature level.
#pragma once

#include <optional>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// LevelRise waits for a configured time after the last node was upgraded, so that an operator who sees
// trouble can still roll back to the old version. It is pure: the caller passes the time. It is not
// thread-safe.
class LevelRise {
 public:
  explicit LevelRise(Duration after) : after_(after) {}
  void configure(Duration after) { after_ = after; }

  // Restarts the wait. A new leader calls this, so a change of leader can delay the rise but never hasten it.
  void reset() { since_.reset(); }
  // Returns the command that is due, or nothing if there is no level to raise or the wait is not over.
  //
  // `settled` means that every member is running the version that the state records for it. Otherwise a
  // member may be rolling back, and the wait starts over.
  std::optional<RaiseLevel> next(const ClusterState& state, bool settled, MonotonicTime now);
  // Returns when the wait ends, or MonotonicTime::max() if no wait is running.
  MonotonicTime nextWake() const { return since_ ? *since_ + after_ : MonotonicTime::max(); }

 private:
  Duration after_;
  // This is the highest level that all members supported when the wait began.
  FeatureLevel common_ = 0;
  // The wait began at this time. It is set only while the members are settled and `common_` is above the
  // cluster's level.
  std::optional<MonotonicTime> since_;
};

}  // namespace clusterkit
