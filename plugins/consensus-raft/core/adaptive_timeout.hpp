// The election timeout that a node currently uses. It is the configured one on a healthy network. It rises to
// at most five times that value when live peers are late or an election fails. It returns to the configured
// value after 30 election timeouts without either. Only liveness depends on it. It does no I/O, and is for
// one thread at a time.
#pragma once

#include <algorithm>

#include "options.hpp"
#include "types.hpp"

namespace clusterkit::raft {

class AdaptiveTimeout {
 public:
  static constexpr int kMaxFactor = 5;
  static constexpr std::size_t kLearnersPerTimeout = 20;

  explicit AdaptiveTimeout(const Options& options)
      : heartbeat_(options.heartbeatInterval), configured_(options.electionTimeout) {}

  Duration at(MonotonicTime now) const { return now < raisedUntil_ ? raised_ : configured_; }

  // Returns how long a leader waits for a majority. The voters' responses queue behind those of the learners,
  // so it waits one more timeout for every kLearnersPerTimeout of them.
  Duration forQuorum(MonotonicTime now, std::size_t learners) const {
    const auto factor = std::min<std::size_t>(1 + learners / kLearnersPerTimeout, kMaxFactor);
    return std::max(at(now), static_cast<int>(factor) * configured_);
  }

  // Returns whether a gap between two messages of a live peer says something about the network. A short gap
  // is normal. A very long one was an outage, which no timeout should have covered.
  bool isLate(Duration gap) const { return gap > 2 * heartbeat_ && gap < 2 * kMaxFactor * configured_; }

  // Raises the timeout beyond a late gap, because TCP doubles its pause with each lost retransmission.
  void noteGap(MonotonicTime now, Duration gap) {
    if (isLate(gap)) raise(now, configured_ + 4 * (gap - heartbeat_));
  }

  void noteFailedElection(MonotonicTime now) { raise(now, 2 * at(now)); }

 private:
  static constexpr int kHoldFactor = 30;

  void raise(MonotonicTime now, Duration wanted) {
    const Duration current = at(now);
    if (2 * wanted < current) return;  // Small delays do not prolong what a large one has caused.
    raised_ = std::clamp(wanted, current, kMaxFactor * configured_);
    raisedUntil_ = now + kHoldFactor * configured_;
  }

  Duration heartbeat_, configured_;
  Duration raised_{};
  MonotonicTime raisedUntil_{};
};

}  // namespace clusterkit::raft
