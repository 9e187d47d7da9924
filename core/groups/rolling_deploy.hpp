// Recognizes that the workers of a group are being replaced by workers with new ids.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>

#include "clusterkit/types.hpp"

namespace clusterkit {

// RollingDeploy postpones the balancing when a new id joins soon after a graceful leave. The newcomer then
// inherits the partitions of the next worker that leaves, so each partition moves about once. Partitions
// without a worker never wait. The wait adapts to the pace of the deploy.
//
// It is pure: the caller passes the time, and the group's `delay`. It is not thread-safe.
class RollingDeploy {
 public:
  // Records that a worker has joined. If another id has left shortly before, the balancing is postponed.
  void onJoin(const std::string& id, Duration delay, MonotonicTime now) {
    joinedAt_ = now;
    if (!leftAt_ || now - *leftAt_ > kMaxStep || id == leaver_) return;
    if (now >= until_) since_ = now;
    postpone(delay, now);
  }

  // Records a graceful leave. `replaced` means that the worker is older than those that joined last.
  void onLeave(const std::string& id, bool replaced, Duration delay, MonotonicTime now) {
    // A deploy that itself waits for the balancing must not prolong the wait with every step.
    const bool awaitedBalance = now >= until_ && now - until_ < 2 * delay;
    if (!replaced || !joinedAt_ || now - *joinedAt_ > kMaxStep || awaitedBalance)
      step_ = {};
    else
      step_ = std::max<Duration>(now < until_ ? step_ : Duration(), now - *joinedAt_);
    leftAt_ = now;
    leaver_ = id;
    if (now < until_) postpone(delay, now);
  }

  // No partition is moved for the sake of balance before this time.
  MonotonicTime until() const { return until_; }

 private:
  static constexpr Duration kMaxStep = std::chrono::minutes(1), kMaxDeploy = std::chrono::minutes(15);

  void postpone(Duration delay, MonotonicTime now) {
    const Duration wait = std::min(std::clamp<Duration>(2 * step_, 10 * delay, 300 * delay), kMaxStep);
    until_ = std::min(now + wait, since_ + kMaxDeploy);
  }

  std::optional<MonotonicTime> joinedAt_, leftAt_;
  std::string leaver_;
  Duration step_{};  // This is the time from a join to the leave that follows it.
  MonotonicTime since_, until_;
};

}  // namespace clusterkit
