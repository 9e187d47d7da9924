// Decides when spare followers get new entries in batches. A follower is spare if the last entry was
// committed without it.
//
// A client that writes in a loop makes every entry a batch of its own, which costs each follower a message
// and a sync. During a long series of such entries, spare followers get several at a time. Any other entry
// ends the series. A follower that the majority needs and that stalls therefore delays one write, by at most
// the patience. The class does no I/O, is for one thread at a time, and lives as long as a leadership.
#pragma once

#include <algorithm>
#include <optional>

#include "types.hpp"

namespace clusterkit::raft {

class SpareBatching {
 public:
  // Clients of spare followers end a series when they have to wait, so they wait once in this many writes.
  static constexpr int kMinSeries = 32;

  // Call this for every entry that the leader appends.
  void appended(MonotonicTime now, bool continuesSeries, Duration patience) {
    series_ = continuesSeries ? std::min(series_ + 1, kMinSeries) : 0;
    if (series_ < kMinSeries)
      due_.reset();
    else if (!due_)
      due_ = now + patience;
  }

  // Returns the time until which nothing is sent to spare followers, or nothing if they are served at once.
  std::optional<MonotonicTime> due() const { return due_; }
  void release() { due_.reset(); }
  // The next entry goes to all followers. What is held back until then stays due.
  void endSeries() { series_ = 0; }

 private:
  int series_ = 0;
  std::optional<MonotonicTime> due_;
};

}  // namespace clusterkit::raft
