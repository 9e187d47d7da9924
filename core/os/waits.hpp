// Computes how long to wait. The functions read no clock, and any thread may call them.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>

namespace clusterkit {

// Returns the next pause of an exponential backoff: twice `pause`, but at least `min` and at most `max`.
// A `pause` of 0 therefore starts the series at `min`. If `min` is above `max`, the result is `max`.
constexpr std::chrono::nanoseconds doubledPause(std::chrono::nanoseconds pause, std::chrono::nanoseconds min,
                                                std::chrono::nanoseconds max) {
  return std::min(std::max(2 * pause, min), max);
}

// Returns `first` doubled `doublings` times, but at most `max`. It serves a backoff that counts its failures
// instead of keeping its last pause. The result never overflows.
constexpr std::chrono::nanoseconds backoffPause(std::uint64_t doublings, std::chrono::nanoseconds first,
                                                std::chrono::nanoseconds max) {
  for (; doublings > 0 && first.count() > 0 && first < max; --doublings)
    first = first > max / 2 ? max : 2 * first;
  return std::min(first, max);
}

inline constexpr std::chrono::milliseconds kMaxPollTimeout{std::numeric_limits<int>::max()};

// Converts the time that is left to a timeout for poll() or epoll_wait(), from 0 to `max` milliseconds. It
// rounds up, because a caller that wakes just before its deadline would spin until the deadline.
constexpr int pollTimeout(std::chrono::nanoseconds left, std::chrono::milliseconds max = kMaxPollTimeout) {
  using std::chrono::milliseconds;
  const milliseconds rounded = std::chrono::ceil<milliseconds>(left);
  return static_cast<int>(std::clamp(rounded, milliseconds(0), std::min(max, kMaxPollTimeout)).count());
}

}  // namespace clusterkit
