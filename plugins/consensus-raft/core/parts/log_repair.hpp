// Decides when a node whose disk has lost acknowledged entries may vote and campaign again. A repair begins
// only at startup, and ends once. It lives as long as the node, is for one thread at a time, and does not
// fail.
#pragma once

#include <algorithm>

#include "log.hpp"
#include "options.hpp"

namespace clusterkit::raft {

class LogRepair {
 public:
  LogRepair() = default;
  // `lastIndex` is the end of the log that was loaded.
  LogRepair(const InitialState& initial, LogIndex lastIndex)
      : active_(initial.repairing || initial.hard.commit > lastIndex),
        highWater_(std::max(initial.highWater, initial.hard.commit)),
        startTerm_(initial.hard.term) {}

  bool isActive() const { return active_; }
  void noteLeaderCommit(LogIndex commit) { leaderCommit_ = std::max(leaderCommit_, commit); }
  void noteNewTerm() { leaderCommit_ = {}; }

  // Returns true if this call ends the repair. The log is durable and matches the leader's up to `match`.
  //
  // The node must hold all that its leader has committed, up to an entry of the leader's own term. By leader
  // completeness, that includes all earlier terms. Acknowledgements of the lost entries may still be in
  // flight to a leader of the term at startup. In that term, or if the term was lost too, the node must
  // therefore hold all of those entries again.
  bool tryFinish(const Log& log, Term term, LogIndex commit, LogIndex match) {
    if (!active_) return false;
    const bool hasAllCommitted = commit >= leaderCommit_ && log.termAt(commit) == term;
    const bool oldClaimsHold = (startTerm_ && term > startTerm_) || match >= highWater_;
    if (!hasAllCommitted || match < commit || !oldClaimsHold) return false;
    active_ = false;
    return true;
  }

 private:
  bool active_ = false;
  LogIndex highWater_;  // No later entry was ever acknowledged.
  Term startTerm_;
  LogIndex leaderCommit_;  // The leader of the current term has reported this commit index.
};

}  // namespace clusterkit::raft
