// The pause for which a failed store stays out of sync.
#pragma once

#include <chrono>

#include "clusterkit/types.hpp"
#include "os/waits.hpp"

namespace clusterkit {

// Backoff doubles the pause with each failure, from 500 ms to 30 s. The pause grows because each return of a
// store costs a copy, and each further failure delays writes.
class Backoff {
 public:
  void failed(MonotonicTime now) {
    if (now - until_ > kCalm) pause_ = {};
    pause_ = doubledPause(pause_, kFirst, kMaxPause);
    until_ = now + pause_;
  }
  bool isOver(MonotonicTime now) const { return now >= until_; }

 private:
  static constexpr Duration kFirst = std::chrono::milliseconds(500), kMaxPause = std::chrono::seconds(30);
  // After this long without a failure, the next pause is the shortest one again.
  static constexpr Duration kCalm = std::chrono::minutes(1);

  Duration pause_{};
  MonotonicTime until_{};
};

}  // namespace clusterkit
