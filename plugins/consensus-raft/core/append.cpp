// The follower's side of replication (3.5): what it stores, and what it may claim.
#include <algorithm>

#include "invariant.hpp"
#include "raft.hpp"

namespace clusterkit::raft {
namespace {

bool isPlausible(const AppendRequest& request, Term term) {
  LogIndex index = request.prevIndex;
  Term last = request.prevTerm;
  for (const Entry& entry : request.entries) {
    index = next(index);
    if (entry.index != index || entry.term < last || entry.term > term || !entry.term) return false;
    if (entry.isConfiguration() && (!entry.configuration() || !entry.configuration()->isWellFormed()))
      return false;
    last = entry.term;
  }
  return true;
}

}  // namespace

void Raft::on(MemberId from, const AppendRequest& request, const Message& message) {
  heedLeader(from);
  if (incoming_.replacesLog()) return;
  if (!isPlausible(request, message.term)) {
    ++counters_.impossible;
    return;
  }
  repair_.noteLeaderCommit(request.commit);
  const LogIndex last = plus(request.prevIndex, request.entries.size());
  const bool coveredBySnapshot = request.prevIndex < log_.baseIndex();
  if (!coveredBySnapshot && !log_.matches(request.prevIndex, request.prevTerm)) {
    rejectAppend(request);
    return;
  }
  storeEntries(request);
  // What the snapshot covers is committed, so this leader has it too (3.6.3).
  acks_.verifyUpTo(std::max(last, coveredBySnapshot ? log_.baseIndex() : LogIndex{}));
  advanceCommit(std::min(request.commit, acks_.verified()));
  // News is acknowledged when it is durable; what is already there, or a probe, at once with what is durable
  // now.
  const bool probe = request.entries.empty() && request.answer == Answer::Wanted;
  const bool known = !request.entries.empty() && durability_.durableIndex() >= last;
  if (probe || known) acks_.schedule();
  checkRepaired();
}

// The hint lets the leader skip whole terms: no agreement is possible where our term is above the one it
// named.
void Raft::rejectAppend(const AppendRequest& request) {
  const LogIndex hint = log_.lastWithTermAtMost(request.prevIndex, request.prevTerm);
  sendWhenDurable(leader_, AppendRejected{request.prevIndex, hint, *log_.termAt(hint), log_.lastIndex(),
                                          repair_.isActive()});
}

// Keeps what agrees: a delayed append must not cut off what came after it (CCF#6016).
void Raft::storeEntries(const AppendRequest& request) {
  for (const Entry& entry : request.entries) {
    if (entry.index <= log_.baseIndex()) continue;
    const auto present = log_.termAt(entry.index);
    if (present == entry.term) continue;
    if (present) truncateLog(entry.index);
    appendEntry(entry);
  }
}

void Raft::on(MemberId from, const Heartbeat& request, const Message&) {
  timer_.noteHeartbeat(now_);
  heedLeader(from);
  repair_.noteLeaderCommit(request.commit);
  advanceCommit(std::min(request.commit, acks_.verified()));
  sendWhenDurable(from, HeartbeatReply{request.round, acks_.verified()});
  checkRepaired();
}

void Raft::acknowledge() {
  if (!acks_.isDue() || !hard_.isDurable(durability_)) return;
  if (isLeader() || !leader_) return acks_.cancel();
  send(leader_, AppendAccepted{acks_.take(durability_.durableIndex())});
}

void Raft::checkRepaired() {
  if (!leader_ || isLeader()) return;
  if (repair_.tryFinish(log_, term(), commit_, acks_.match(durability_.durableIndex())))
    ready_.alarms.push_back(Alarm::MadeWhole);
}

}  // namespace clusterkit::raft
