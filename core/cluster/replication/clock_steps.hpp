// Notices when the time of the cluster (cluster_clock.hpp) has been stepped, and says how to adjust the
// replicated state.
//
// It detects a step in two ways. It sees the time jump against the monotonic clock, or it finds the newest
// timestamp of the state in the future. In the second case, the step happened before this leader's term, or
// under an older version.
//
// It is pure, and belongs to one thread. A leader creates a new one for each term, so no step is reported
// twice.
#pragma once

#include <chrono>
#include <optional>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"
#include "cluster/replication/cluster_clock.hpp"

namespace clusterkit {

class ClockSteps {
 public:
  // After a smaller step back, timestamps do not advance until the clocks have caught up.
  static constexpr Duration kMinStep = std::chrono::seconds(5);
  // A step must last this long, so that the leader has heard the other clocks.
  static constexpr Duration kSettleTime = std::chrono::seconds(1);

  // Call this with every new state.
  void onState(const ClusterState& state);
  // Returns the command for a step, once for each step. Call it at least every kSettleTime, with the time of
  // the cluster. If the command is lost, timestamps that are still in the future cause another one.
  std::optional<AdjustClock> next(Now now);

 private:
  bool hasTokenThatWasSetBack() const;

  WallTime lastStamp_{};
  AccessTokens tokens_;
  // `offset_` is the cluster's time minus the monotonic time, as it was before any pending step.
  std::optional<Duration> offset_;
  WallTime steadySince_{};  // The offset has held since this time.
  std::optional<MonotonicTime> noticedAt_;
};

}  // namespace clusterkit
