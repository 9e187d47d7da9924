// How long a store that has failed stays out. Each return costs a copy, and each further failure holds writes up.
#pragma once

#include <chrono>

#include "clusterkit/types.hpp"
#include "os/waits.hpp"

namespace clusterkit {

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
  static constexpr Duration kCalm =
      std::chrono::minutes(1);  // without a failure: the next one is a first one

  Duration pause_{};
  MonotonicTime until_{};
};

}  // namespace clusterkit
