// The leader's side of replication (3.5): probing, pipelining within a window, heartbeats.
#include <algorithm>
#include <utility>

#include "raft.hpp"

namespace clusterkit::raft {

void Raft::broadcast() {
  for (auto& [member, progress] : leading()->progress) replicateTo(member, progress, Hint::OnlyNews);
}

// Sends until there is no news, the window is full, or an answer is needed first.
void Raft::replicateTo(MemberId member, Progress& progress, Hint hint) {
  while (sendAppend(member, progress, hint)) hint = Hint::OnlyNews;
}

// True when another append may follow at once.
bool Raft::sendAppend(MemberId member, Progress& p, Hint hint) {
  if (p.state == ProgressState::Snapshot) return false;
  if (p.state == ProgressState::Probe && p.probeSent) return false;
  const LogIndex prev = previous(p.nextIndex);
  const auto prevTerm = log_.termAt(prev);
  if (!prevTerm) {
    if (!p.isAbsent(now_, options_)) beginSnapshot(member, p);
    return false;
  }
  AppendRequest request{prev, *prevTerm, {}, commit_, Answer::Wanted};
  // A probe brings entries once; when it is repeated, an empty one finds out as well.
  const bool windowOpen = p.state == ProgressState::Probe ? !p.entriesProbed : !isWindowFull(member, p);
  LearnerBudget* const budget = configuration().isVoter(member) ? nullptr : &leading()->learnerBudget;
  if (windowOpen && (budget == nullptr || !budget->due()))
    request.entries = log_.slice(p.nextIndex, log_.lastIndex(), options_.maxAppendBytes);
  const bool commitIsNews = p.commitSent < std::min(commit_, prev);
  const bool news = commitIsNews && (hint == Hint::AllNews || !leading()->news.isHeldBack());
  if (request.entries.empty() && !news && hint != Hint::Always) return false;

  const bool onlyCommit = request.entries.empty() && hint != Hint::Always;
  if (onlyCommit && p.state == ProgressState::Replicate) request.answer = Answer::NotNeeded;
  p.commitSent = std::max(p.commitSent, commit_);
  const LogIndex last = plus(prev, request.entries.size());
  if (budget != nullptr && !request.entries.empty())
    budget->spend(now_, member, log_.bytesAfter(prev) - log_.bytesAfter(last));
  const bool more =
      p.state == ProgressState::Replicate && !request.entries.empty() && last < log_.lastIndex();
  if (p.state == ProgressState::Probe) {
    p.probeSent = true;
    p.entriesProbed = p.entriesProbed || !request.entries.empty();
  } else if (!request.entries.empty()) {
    p.inflight.add(last, log_.bytesAfter(prev) - log_.bytesAfter(last));
    p.nextIndex = next(last);
  }
  send(member, std::move(request));
  return more;
}

// The learners share one window. The more there are, the larger their batches become, so that their messages
// do not queue up in front of those of the voters.
bool Raft::isWindowFull(MemberId member, const Progress& p) const {
  return p.inflight.isFull(options_, configuration().isVoter(member) ? 1 : leading()->learners);
}

void Raft::tickCommitNews() {
  LeaderState* leader = leading();
  if (leader == nullptr || !leader->news.due() || now_ < *leader->news.due()) return;
  leader->news.expired();
  broadcast();
}

// The learners take turns, so that none of them starves under a lasting load.
void Raft::tickLearnerBudget() {
  LeaderState* leader = leading();
  if (leader == nullptr || !leader->learnerBudget.due() || now_ < *leader->learnerBudget.due()) return;
  auto& all = leader->progress;
  auto next = all.upper_bound(leader->learnerBudget.renew());
  for (std::size_t left = all.size(); left > 0; --left, ++next) {
    if (next == all.end()) next = all.begin();
    replicateTo(next->first, next->second, Hint::OnlyNews);
  }
}

void Raft::tickHeartbeat() {
  LeaderState* leader = leading();
  if (leader == nullptr || now_ < leader->nextHeartbeat) return;
  leader->nextHeartbeat = now_ + options_.heartbeatInterval;
  if (now_ >= leader->nextSample) {
    leader->earlierEnd = std::exchange(leader->sampledEnd, log_.lastIndex());
    leader->nextSample = now_ + options_.electionTimeout;
  }
  sendHeartbeats();
  for (auto& [member, progress] : leader->progress) {
    if (progress.state != ProgressState::Probe || progress.isAbsent(now_, options_)) continue;
    progress.probeSent = false;
    replicateTo(member, progress, Hint::Always);
  }
  leaderCommit();  // a learner that has fallen silent is waited for no longer
}

// Heartbeats also carry the newest read round, so that a lost one is repeated. There may be hundreds of
// learners, and they do not campaign. So they get fewer heartbeats, unless they lack entries that can be sent.
void Raft::sendHeartbeats() {
  LeaderState& leader = *leading();
  const bool toAll = now_ >= leader.nextHeartbeatToAll;
  if (toAll) leader.nextHeartbeatToAll = now_ + options_.electionTimeout - options_.heartbeatInterval;
  for (auto& [member, progress] : leader.progress) {
    const bool isBehind = progress.matchIndex < log_.lastIndex() || progress.commitSent < commit_;
    // rewinds() may have ignored a rejection, and then only a heartbeat empties the window.
    const bool hasRejected = now_ <= progress.nextRewind + options_.heartbeatInterval;
    const bool canSend = hasRejected || !isWindowFull(member, progress);
    if (toAll || configuration().isVoter(member) || (isBehind && canSend)) sendHeartbeat(member, progress);
  }
}

void Raft::sendHeartbeat(MemberId member, Progress& progress) {
  send(member, Heartbeat{commit_, leading()->reads.lastRound()});
  progress.commitSent = std::max(progress.commitSent, std::min(commit_, progress.matchIndex));
}

void Raft::on(MemberId from, const AppendAccepted& reply, const Message&) {
  Progress* progress = follower(from);
  if (progress == nullptr) return;
  Progress& p = *progress;
  if (reply.match > log_.lastIndex()) {  // match never goes beyond our own log, whatever a peer claims
    ++counters_.impossible;
    return;
  }
  p.denials = 0;
  const bool advanced = reply.match > p.matchIndex;
  const bool answersProbe = p.state == ProgressState::Probe && reply.match == p.matchIndex;
  if (advanced || answersProbe) {
    p.matchIndex = reply.match;
    p.nextIndex = std::max(p.nextIndex, next(reply.match));
    p.inflight.freeUpTo(reply.match);
    const bool snapshotNeeded = p.state == ProgressState::Snapshot && !log_.termAt(p.matchIndex);
    if (p.state != ProgressState::Replicate && !snapshotNeeded) {
      p.becomeReplicate();
      p.nextIndex = next(p.matchIndex);
    }
    leaderCommit();
  }
  progress = follower(from);  // a commit may have ended the membership of either of us
  if (progress == nullptr) return;
  replicateTo(from, *progress, Hint::OnlyNews);
  tellTransferTarget();
}

void Raft::on(MemberId from, const AppendRejected& reply, const Message&) {
  Progress* progress = follower(from);
  if (progress == nullptr) return;
  Progress& p = *progress;
  // Its log may end beyond that all the same: what was lost may have replaced older entries, which are back.
  const bool lost = reply.lastIndex < p.matchIndex || reply.prevIndex <= p.matchIndex;
  if (lost && (reply.repairing || p.keepsDenying(now_, reply.prevIndex, options_))) {
    if (!reply.repairing) ready_.forgetful.push_back(from);
    p.matchIndex = LogIndex{};  // at once: it must not count for what it has lost
    p.denials = 0;
    if (!p.rewinds(now_, options_)) return;
    p.becomeProbe(next(std::min(reply.lastIndex, reply.hintIndex)));
  } else {
    const bool answersProbe = p.state != ProgressState::Probe || reply.prevIndex == previous(p.nextIndex);
    if (p.state == ProgressState::Snapshot || reply.prevIndex <= p.matchIndex || !answersProbe) return;
    if (!p.rewinds(now_, options_)) return;
    // Skip a whole term at a time: agreement is impossible above the hint, nor where our term is above its
    // term.
    LogIndex agreed = std::min({reply.hintIndex, previous(reply.prevIndex), log_.lastIndex()});
    if (agreed >= log_.baseIndex()) agreed = log_.lastWithTermAtMost(agreed, reply.hintTerm);
    if (agreed == log_.baseIndex() && *log_.termAt(agreed) > reply.hintTerm) agreed = previous(agreed);
    p.becomeProbe(next(std::max(agreed, p.matchIndex)));
  }
  replicateTo(from, p, Hint::Always);
}

void Raft::on(MemberId from, const HeartbeatReply& reply, const Message&) {
  Progress* progress = follower(from);
  if (progress == nullptr) return;
  Progress& p = *progress;
  LeaderState* leader = leading();
  if (reply.round > leader->reads.lastRound()) {
    ++counters_.impossible;
    return;
  }
  p.receivedIndex = reply.verified;
  if (reply.round > p.ackedRound) {
    p.ackedRound = reply.round;
    p.ackedAt = now_;
    confirmReadRounds();
  }
  if (p.matchIndex >= log_.lastIndex() && reply.verified >= p.matchIndex) return;
  // Something is missing there, its answer was lost, or it has restarted and does not know that its log
  // agrees: an append finds out, an empty one when the window is full. The window stays full: a follower
  // whose disk stands still goes on answering, and would have to keep in memory what it cannot write.
  if (p.state == ProgressState::Probe) p.probeSent = false;
  replicateTo(from, p, Hint::Always);
}

}  // namespace clusterkit::raft
