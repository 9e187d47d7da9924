// Decides whether the leader's links are clearly worse than those of another node. A leader can keep its
// heartbeats or its lease over links that are too slow for requests, or that lose large packets.
//
// In case of doubt, a few witnesses send large echoes to each other in rounds. A follower that reaches a
// majority quickly in every round, and often misses the leader, offers to lead. A leader without reliable
// links to a majority accepts the offer. So the leadership stays when one link is bad, and when all are.
//
// It is pure, and for one thread at a time. It counts rounds instead of time, so a pause of the process is no
// evidence against a link. One object serves one comparison under one leader.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <vector>

#include "clusterkit/types.hpp"

namespace clusterkit {

class LinkComparison {
 public:
  static constexpr Duration kRoundInterval = std::chrono::milliseconds(200);

  // `witnesses` includes `self` and `leader`, which may be equal.
  LinkComparison(MemberId self, MemberId leader, std::vector<MemberId> witnesses);

  // Begins a round, and returns the nodes to which the caller must send an echo with this number.
  const std::vector<MemberId>& beginRound(std::uint64_t number, MonotonicTime now);
  // Records a reply. Duplicates, late replies and those of other nodes are ignored.
  void onReply(MemberId from, std::uint64_t number, MonotonicTime now);

  // Returns true if the leader's links have missed none of the examined rounds. That ends the comparison.
  bool leaderPasses() const;
  // Returns true if the leader's links have missed several of the rounds that ended last.
  bool leaderFails() const;
  // Returns true if this node is a follower that should lead: leaderFails(), and its own links are quick.
  bool offersToLead() const;

 private:
  struct Round {
    std::uint64_t number = 0;
    MonotonicTime sentAt;
    std::set<MemberId> inTime;  // These nodes have replied.
    std::optional<Duration> majorityAfter;
  };
  void evaluateRound(const Round& round);
  bool leaderLinksWork(std::size_t maxMissed) const;
  bool isMajority(const std::set<MemberId>& others) const;

  MemberId self_, leader_;
  std::vector<MemberId> others_;
  std::deque<Round> rounds_;         // These are the latest rounds, oldest first.
  Duration best_ = Duration::max();  // This is the shortest time in which a majority has replied.
  std::size_t roundsInDoubt_ = 0;    // This many more good rounds must pass before an offer.
};

}  // namespace clusterkit
