// Counts a series of failures, which ends after ten minutes without one. It is pure, and not thread-safe.
#pragma once

#include <chrono>
#include <cstdint>

#include "clusterkit/types.hpp"

namespace clusterkit {

class RecentFailures {
 public:
  void add(MonotonicTime now, std::uint64_t failures = 1) {
    count_ = count(now) + failures;
    last_ = now;
  }
  std::uint64_t count(MonotonicTime now) const { return now - last_ < std::chrono::minutes(10) ? count_ : 0; }

 private:
  std::uint64_t count_ = 0;
  MonotonicTime last_{};
};

}  // namespace clusterkit
