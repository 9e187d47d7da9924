// Decides after how much log the next snapshot is taken (section 5.1.3 of the Raft dissertation). The cost of
// a snapshot is proportional to its size. With fixed limits, filling a large state would take quadratic time,
// so the limits rise with the size.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>

#include "options.hpp"

namespace clusterkit::raft {

// Does no I/O. For one thread at a time.
class SnapshotSchedule {
 public:
  struct Limits {
    std::uint64_t entries, bytes;
  };

  // Sets the size in bytes of an existing snapshot, without counting it as growth.
  void resume(std::uint64_t size) { size_ = weight_ = size; }

  // Records the size of a new snapshot. While the state grows, most of the log is still needed and a snapshot
  // frees little, so growth counts four times.
  void note(std::uint64_t size) {
    weight_ = size + 3 * (size - std::min(size, size_));
    size_ = size;
  }

  // Returns the configured limits, multiplied by the number of times that the weighted size contains 64 MiB.
  // The byte limit is not raised to half of the log that LocalSnapshots keeps for a follower. Otherwise a
  // follower that is receiving a snapshot would have to start over after the next one.
  Limits limits(const Options& options) const {
    const std::uint64_t times = std::max<std::uint64_t>(weight_ / kPlainSize, 1);
    const std::uint64_t maxBytes = std::max(options.snapshotBytes, options.maxLogBytes / 8 * 3);
    return {options.snapshotEntries * times, std::min(options.snapshotBytes * times, maxBytes)};
  }

  // Returns how many bytes of log may stay in memory while little is written.
  std::uint64_t restingBytes(const Options& options) const {
    return std::max({kMinRestingBytes, options.snapshotBytes / 8, size_ / 8});
  }

  // Returns true, at most once in 2 s, if the log is larger than restingBytes() and its size has hardly
  // changed in that time. Call it with every tick.
  bool findsLargeLogAtRest(MonotonicTime now, std::uint64_t logBytes, const Options& options) {
    if (now < nextSample_) return false;
    nextSample_ = now + kRestPeriod;
    const std::uint64_t before = std::exchange(sampledBytes_, logBytes), limit = restingBytes(options);
    return logBytes > limit && logBytes >= before && logBytes - before < kMaxGrowthAtRest;
  }

 private:
  static constexpr Duration kRestPeriod = std::chrono::seconds(2);
  static constexpr std::uint64_t kMinRestingBytes = 8u << 20, kMaxGrowthAtRest = 256u << 10;
  static constexpr std::uint64_t kPlainSize = 64u << 20;
  // The size of the newest snapshot, and that size weighted by its growth; 0 = the host does not report it.
  std::uint64_t size_ = 0, weight_ = 0;
  std::uint64_t sampledBytes_ = 0;
  MonotonicTime nextSample_;
};

}  // namespace clusterkit::raft
