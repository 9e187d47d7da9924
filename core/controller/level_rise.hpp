// When the leader raises the cluster's feature level: some time after the last node was upgraded, so that an
// operator who sees trouble can still go back to the old version. Pure.
#pragma once

#include <optional>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

class LevelRise {
 public:
  explicit LevelRise(Duration after) : after_(after) {}
  void configure(Duration after) { after_ = after; }

  // A new leader counts from its own beginning: it may rise later for that, never sooner.
  void reset() { since_.reset(); }
  // The command that is due; none: nothing to raise, or not yet. `settled`: every member runs, with the version
  // that the state has of it. One that does not may be on its way back to the old version.
  std::optional<RaiseLevel> next(const ClusterState& state, bool settled, MonotonicTime now);
  // The end of time while there is nothing to wait for.
  MonotonicTime nextWake() const { return since_ ? *since_ + after_ : MonotonicTime::max(); }

 private:
  Duration after_;
  FeatureLevel common_ = 0;             // of all members
  std::optional<MonotonicTime> since_;  // this was above the cluster's, and all was settled
};

}  // namespace clusterkit
