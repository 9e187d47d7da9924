// Decides when a node stops waiting for a leader. It owns the election deadline, the adaptive timeout, the
// times at which the leader was last heard, and all randomness of elections. Only liveness depends on it.
// It lives as long as the node, is for one thread at a time, and does not fail.
#pragma once

#include "adaptive_timeout.hpp"
#include "options.hpp"
#include "prng.hpp"

namespace clusterkit::raft {

class ElectionTimer {
 public:
  struct Situation {
    bool hasLeader;
    bool onlyListens;  // A learner hears the leader less often, and does nothing but forget it.
  };

  ElectionTimer(const Options& options, Prng prng);

  MonotonicTime deadline() const { return deadline_; }
  AdaptiveTimeout& timeout() { return timeout_; }
  const AdaptiveTimeout& timeout() const { return timeout_; }

  // Draws a new deadline.
  void reset(MonotonicTime now, Situation situation);
  void expire(MonotonicTime now) { deadline_ = now; }
  // Limits the wait to the configured timeout, but does not end an abstention. The timeout may have grown
  // only because of the former leader's links.
  void campaignSoon(MonotonicTime now);
  // Postpones the deadline by two timeouts, so that the other nodes campaign first.
  void abstain(MonotonicTime now);

  // Records a campaign for the term after `current`. The timeout rises if this node has also campaigned for
  // `current`, and nobody has won.
  void noteCampaign(MonotonicTime now, Term current, bool currentHadLeader);
  // Postpones the deadline by the time that this node's vote took to be stored. The voters may need as long,
  // and a further term would depose the winner of this one.
  void allowForVotes(Duration ownVote);
  // Draws a deadline within one heartbeat interval.
  void retrySplitVote(MonotonicTime now);

  MonotonicTime lastLeaderContact() const { return lastLeaderContact_; }
  void noteLeaderContact(MonotonicTime at) { lastLeaderContact_ = at; }
  void noteHeartbeat(MonotonicTime now) { lastHeartbeat_ = now; }
  bool hearsLeader(MonotonicTime now) const;

  // Records that the connection to the leader has closed. For one timeout, a single missed heartbeat is then
  // enough. This call never postpones the deadline.
  void suspectLeader(MonotonicTime now);
  bool suspectsLeader(MonotonicTime now) const { return now < suspectUntil_; }
  void clearSuspicion() { suspectUntil_ = {}; }

 private:
  Duration upTo(Duration spread);
  MonotonicTime heartbeatOverdueAt(MonotonicTime lastSign) const;
  MonotonicTime afterMissedHeartbeat(MonotonicTime now);

  Duration heartbeat_, configured_;
  Prng prng_;
  AdaptiveTimeout timeout_;
  MonotonicTime deadline_, abstainsUntil_;
  MonotonicTime lastLeaderContact_, lastHeartbeat_, suspectUntil_;
  Term campaignedIn_;
};

}  // namespace clusterkit::raft
