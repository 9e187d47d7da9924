#include "parts/election_timer.hpp"

#include <algorithm>

namespace clusterkit::raft {

ElectionTimer::ElectionTimer(const Options& options, Prng prng)
    : heartbeat_(options.heartbeatInterval),
      configured_(options.electionTimeout),
      prng_(prng),
      timeout_(options) {}

void ElectionTimer::reset(MonotonicTime now, Situation situation) {
  if (suspectsLeader(now)) {
    deadline_ = afterMissedHeartbeat(now);
    return;
  }
  const Duration current = timeout_.at(now);
  // Without a leader the spread rises with the timeout, or candidates on slow links would collide every time.
  deadline_ =
      now + current * (situation.onlyListens ? 2 : 1) + upTo(situation.hasLeader ? configured_ : current);
}

void ElectionTimer::campaignSoon(MonotonicTime now) {
  deadline_ = std::min(deadline_, std::max(abstainsUntil_, now + configured_));
}

void ElectionTimer::abstain(MonotonicTime now) {
  deadline_ += 2 * timeout_.at(now);
  abstainsUntil_ = deadline_;
}

void ElectionTimer::noteCampaign(MonotonicTime now, Term current, bool currentHadLeader) {
  if (campaignedIn_ && campaignedIn_ == current && !currentHadLeader) timeout_.noteFailedElection(now);
  campaignedIn_ = next(current);
}

void ElectionTimer::allowForVotes(Duration ownVote) {
  // A disk that takes longer for a vote has hung, which says nothing about the disks of the other voters.
  constexpr int kSlowVoteTimeouts = 4;
  deadline_ += std::min(ownVote, kSlowVoteTimeouts * configured_);
}

void ElectionTimer::retrySplitVote(MonotonicTime now) { deadline_ = now + upTo(heartbeat_); }

bool ElectionTimer::hearsLeader(MonotonicTime now) const {
  if (suspectsLeader(now)) return now < heartbeatOverdueAt(lastLeaderContact_);
  return now - lastLeaderContact_ < timeout_.at(now);
}

// The kernel closes the connections of a crashed process at once. It may also be only this node's connection
// that broke: then the next heartbeat still arrives, or the voters that hear the leader refuse the pre-vote.
void ElectionTimer::suspectLeader(MonotonicTime now) {
  suspectUntil_ = now + configured_;
  deadline_ = std::min(deadline_, afterMissedHeartbeat(now));
}

Duration ElectionTimer::upTo(Duration spread) {
  return Duration(static_cast<Duration::rep>(prng_.below(static_cast<std::uint64_t>(spread.count()))));
}

MonotonicTime ElectionTimer::heartbeatOverdueAt(MonotonicTime lastSign) const {
  return std::max(lastSign, lastHeartbeat_ + heartbeat_) + heartbeat_ / 5;
}

MonotonicTime ElectionTimer::afterMissedHeartbeat(MonotonicTime now) {
  return heartbeatOverdueAt(now) + upTo(heartbeat_) / 5;
}

}  // namespace clusterkit::raft
