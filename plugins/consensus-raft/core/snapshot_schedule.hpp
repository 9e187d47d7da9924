// How much log leads to the next snapshot (5.1.3). A snapshot costs its size. At fixed limits, filling a large state
// would take time in the square of its size, so the limits rise with it.
#pragma once

#include <algorithm>
#include <cstdint>

#include "options.hpp"

namespace clusterkit::raft {

class SnapshotSchedule {
 public:
  struct Limits {
    std::uint64_t entries, bytes;
  };

  void resume(std::uint64_t size) { size_ = weight_ = size; }

  // While the state grows, most of the log is still needed and a snapshot frees little: growth counts fourfold.
  void note(std::uint64_t size) {
    weight_ = size + 3 * (size - std::min(size, size_));
    size_ = size;
  }

  // The configured limits, once for each 64 MiB. They stay below the half of the log that compactLog() keeps for a
  // follower, or one that is being sent a snapshot would have to begin again after the next.
  Limits limits(const Options& options) const {
    const std::uint64_t times = std::max<std::uint64_t>(weight_ / kPlainSize, 1);
    const std::uint64_t mostBytes = std::max(options.snapshotBytes, options.maxLogBytes / 8 * 3);
    return {options.snapshotEntries * times, std::min(options.snapshotBytes * times, mostBytes)};
  }

 private:
  static constexpr std::uint64_t kPlainSize = 64u << 20;
  std::uint64_t size_ = 0, weight_ = 0;  // of the newest snapshot; 0: the host does not tell
};

}  // namespace clusterkit::raft
