// Compares the leader's disk with those of the other voters. It follows one new entry at a time, and measures
// how long that entry takes to be committed and how long to be durable here. An entry that is committed first
// was stored by a majority without this disk, and that majority can elect another leader. It does no I/O, is
// for one thread at a time, and lives as long as a leadership.
#pragma once

#include <optional>
#include <utility>

#include "options.hpp"
#include "types.hpp"

namespace clusterkit::raft {

class DiskPace {
 public:
  struct Indexes {
    LogIndex last, durable, commit;
  };

  // Call this at the end of every step, so that each time is that of the event which moved the index.
  void observe(MonotonicTime now, const Indexes& indexes, const Options& options) {
    const bool appended = std::exchange(last_, indexes.last) < indexes.last;
    if (sample_) {
      const Duration elapsed = now - sample_->appendedAt;
      if (!sample_->committedAfter && indexes.commit >= sample_->index) sample_->committedAfter = elapsed;
      if (!sample_->durableAfter && indexes.durable >= sample_->index) sample_->durableAfter = elapsed;
      if (!sample_->committedAfter || !sample_->durableAfter) return;
      commitTime_ = *sample_->committedAfter;
      const Duration own = *sample_->durableAfter;
      slowFor_ = isClearlySlower(own, commitTime_, options) ? slowFor_ + own : Duration{};
      sample_.reset();
    }
    if (appended) sample_ = Sample{indexes.last, now, std::nullopt, std::nullopt};
  }

  // Returns true when the disk has been clearly slower than a majority for four election timeouts, in one
  // write or in several consecutive ones.
  bool isTooSlow(MonotonicTime now, const Options& options) const {
    Duration slowFor = slowFor_;
    if (sample_ && sample_->committedAfter) {
      const Duration own = now - sample_->appendedAt;
      if (isClearlySlower(own, *sample_->committedAfter, options)) slowFor += own;
    }
    return slowFor >= 4 * options.electionTimeout;
  }

  // Discards the evidence against the disk, so that a failed transfer is not repeated at once.
  void restart() {
    sample_.reset();
    slowFor_ = {};
  }

  // Returns how long the last measured entry took to be committed, or 0 before the first.
  Duration commitTime() const { return commitTime_; }

 private:
  struct Sample {
    LogIndex index;
    MonotonicTime appendedAt;
    std::optional<Duration> committedAfter, durableAfter;
  };

  // `own` is how long one entry took to be durable here, and `majority` how long it took to be committed.
  // Equally slow disks must cause no transfer (the plugin's README.md, "Decisions"). They differ by up to a
  // factor of two, because a write may have to wait for the sync before it, so the ratio must be twice that.
  static bool isClearlySlower(Duration own, Duration majority, const Options& options) {
    const bool hangs = own - majority >= 30 * options.electionTimeout;
    const bool isSlow = own >= options.electionTimeout / 3;
    const bool isSlowerThanEqualDisks = own >= 4 * majority;
    return hangs || (isSlow && isSlowerThanEqualDisks);
  }

  LogIndex last_;
  std::optional<Sample> sample_;
  Duration slowFor_{};  // The sum over consecutive samples in which the disk was clearly slower.
  Duration commitTime_{};
};

}  // namespace clusterkit::raft
