// Notices when the time of the cluster (cluster_clock.hpp) has been stepped, and says how to adjust the replicated state.
//
// It knows of a step in two ways. It sees the time jump against the monotonic clock, or it finds the newest timestamp of
// the state in the future: then the step happened before this leader's term, or under an older version.
//
// Pure; one thread. A leader begins each term with a new one, so no step is reported twice.
#pragma once

#include <chrono>
#include <optional>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"
#include "cluster/replication/cluster_clock.hpp"

namespace clusterkit {

class ClockSteps {
 public:
  // After a smaller step back, timestamps stand still until the clocks have caught up.
  static constexpr Duration kMinStep = std::chrono::seconds(5);
  // A step must last this long, so that the leader has heard the other clocks.
  static constexpr Duration kSettleTime = std::chrono::seconds(1);

  // Takes every new state.
  void onState(const ClusterState& state);
  // To be called at least every kSettleTime, with the time of the cluster. Returns each step once. If that command is
  // lost, timestamps that are still in the future cause another one.
  std::optional<AdjustClock> next(Now now);

 private:
  bool hasTokenThatWasSetBack() const;

  WallTime lastStamp_{};
  AccessTokens tokens_;
  std::optional<Duration> offset_;  // from the monotonic clock to the time before the step
  WallTime steadySince_{};          // since when that offset has held
  std::optional<MonotonicTime> noticedAt_;
};

}  // namespace clusterkit
