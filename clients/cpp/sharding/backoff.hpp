// How long a store that has failed stays out. Each return costs a copy, and each further failure holds writes up.
#pragma once

#include <algorithm>
#include <chrono>

#include "clusterkit/types.hpp"

namespace clusterkit {

class Backoff {
 public:
  void failed(MonotonicTime now) {
    pause_ = pause_ == Duration{} || now - until_ > kCalm ? kFirst : std::min(2 * pause_, kMaxPause);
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
