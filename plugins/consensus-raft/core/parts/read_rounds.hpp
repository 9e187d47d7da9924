// Groups the reads at a leader into rounds of heartbeats. A round gives its reads the commit index of its
// start, once a majority has responded to that round or a later one. A read never joins a round that has
// started (etcd#20418), and leaves through exactly one of the take functions. The caller sends the heartbeats
// and the results. It lives as long as a leadership, is for one thread at a time, and does not fail.
#pragma once

#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "options.hpp"
#include "progress.hpp"

namespace clusterkit::raft {

// A read belongs to the `request` of the follower `member`, or to the local `handle` if `member` is 0.
struct PendingRead {
  Handle handle;
  MemberId member;
  RequestId request;
  MonotonicTime deadline;
};

class ReadRounds {
 public:
  static constexpr std::size_t kMaxRounds = 4;  // With this many in flight, further reads share the next one.

  struct Round {
    RoundId id;
    LogIndex index;
    std::vector<PendingRead> reads;
    MonotonicTime askAllAt;  // This is max() once all voters were asked.
  };

  std::size_t size() const;  // Returns the number of reads.
  RoundId lastRound() const { return lastRound_; }
  // Returns when tryStart() or tryAskAll() must be called again, or max().
  MonotonicTime deadline(MonotonicTime now) const;

  void add(const PendingRead& read) { waiting_.push_back(read); }
  // Returns true if a round has started for the waiting reads. The caller then asks quickestMajority().
  bool tryStart(MonotonicTime now, LogIndex commit, const Options& options);
  // Returns true, once per round, if that majority is late. The caller then asks all voters.
  bool tryAskAll(MonotonicTime now);

  // Removes the oldest round if a majority has confirmed it.
  std::optional<Round> takeConfirmed(MemberId self, const Configuration& configuration,
                                     const Followers& followers);
  std::vector<PendingRead> takeExpiredWaiting(MonotonicTime now);
  std::vector<PendingRead> takeExpiredInRounds(MonotonicTime now);
  std::vector<PendingRead> takeAll();

 private:
  MonotonicTime askAllAt() const;

  RoundId lastRound_;
  std::vector<PendingRead> waiting_;
  std::deque<Round> rounds_;  // The oldest comes first.
  MonotonicTime nextRound_;   // No round starts beside another before this time.
};

// Returns only as many voters as `self` needs for a majority, because a needless response costs as much as a
// needed one. It prefers those that have responded to the newest round, and among them the earliest.
std::vector<std::pair<MemberId, Progress*>> quickestMajority(MemberId self,
                                                             const Configuration& configuration,
                                                             Followers& followers);

}  // namespace clusterkit::raft
