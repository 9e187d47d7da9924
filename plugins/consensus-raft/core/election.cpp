// Elections: pre-vote (9.6), votes (3.4), leader stickiness (4.2.3) and the leader's check that it is still
// heard (6.2).
#include <algorithm>
#include <utility>

#include "invariant.hpp"
#include "quorum.hpp"
#include "raft.hpp"

namespace clusterkit::raft {
namespace {

// Returns the voter with the longest log among those that have not responded after `since`.
MemberId furthestSilentVoter(const LeaderState& leader, const Configuration& configuration,
                             MonotonicTime since) {
  MemberId best;
  LogIndex match;
  for (const auto& [member, progress] : leader.progress) {
    if (!configuration.isVoter(member) || progress.lastContact > since) continue;
    if (best && progress.matchIndex <= match) continue;
    best = member;
    match = progress.matchIndex;
  }
  return best;
}

}  // namespace

void Raft::tickElection() {
  if (isLeader() || now_ < timer_.deadline()) return;
  if (mayCampaign() && !isVoteBeingWritten()) {
    preCampaign();
    return;
  }
  leader_ = MemberId{};
  resetElectionTimer();
}

// A change that takes our vote leaves us campaigning until it is committed (4.2.2): ours may be the only log
// that has it, and then nobody else can win. Nor can anybody when a learner has the newest log and a
// candidate needs its vote, because that one knows of a promotion that the learner does not: then the learner
// campaigns among the voters that it knows.
bool Raft::mayCampaign() const {
  const bool votes = needed_ || configuration().isVoter(self_) ||
                     configurations_.asOf(commit_).configuration->isVoter(self_);
  return votes && !repair_.isActive() && !removed_ && !storeFull_ && !incoming_.replacesLog();
}

// The candidate's configuration decides who votes, so a promoted learner that does not know it yet votes all
// the same.
bool Raft::mayVote() const { return !repair_.isActive() && !configuration().members.empty(); }

// A leader that asks for votes itself leads no longer, so it does not count as heard.
bool Raft::hearsLeaderOtherThan(MemberId candidate) const {
  if (isLeader()) return true;
  return leader_ && leader_ != candidate && timer_.hearsLeader(now_);
}

// The election cannot go on before the vote has left this node, so that time does not count against it.
bool Raft::isVoteBeingWritten() const { return hard_.votedFor() && !hard_.isDurable(durability_); }

void Raft::resetElectionTimer() {
  timer_.reset(
      now_, {.hasLeader = leader_ != MemberId{}, .onlyListens = !needed_ && !configuration().isVoter(self_)});
}

void Raft::preCampaign() {
  leader_ = MemberId{};
  CandidateState candidate;
  if (CandidateState* before = running()) {
    candidate.lateVotes = std::move(before->campaign == Campaign::Vote ? before->votes : before->lateVotes);
    candidate.reason = before->reason;
    candidate.askedAt = before->askedAt;
  }
  candidate.votes[self_] = true;
  roleState_ = std::move(candidate);
  resetElectionTimer();
  for (const Member& m : configuration().members) {
    if (m.id != self_ && configuration().isVoter(m.id)) {
      send(m.id, PreVoteRequest{log_.lastIndex(), log_.lastTerm()});
    }
  }
  countVotes();
}

void Raft::campaign(VoteReason reason) {
  timer_.noteCampaign(now_, term(), termLeader_ != MemberId{});
  const bool afterCrash = timer_.suspectsLeader(now_);
  adoptTerm(next(term()));
  hard_.voteFor(self_);
  leader_ = MemberId{};
  CandidateState candidate;
  candidate.campaign = Campaign::Vote;
  candidate.reason = reason;
  candidate.selfVote = hard_.batch(durability_);
  candidate.votedAt = now_;
  candidate.afterCrash = afterCrash;
  roleState_ = std::move(candidate);
  resetElectionTimer();
}

// The own vote is on disk: now it counts, and the others may learn of the new term (raft-java#57).
void Raft::requestVotes() {
  CandidateState& candidate = *running();
  candidate.askedAt = now_;
  candidate.votes[self_] = true;
  timer_.allowForVotes(now_ - candidate.votedAt);
  for (const Member& m : configuration().members) {
    if (m.id != self_ && configuration().isVoter(m.id)) {
      send(m.id, VoteRequest{log_.lastIndex(), log_.lastTerm(), candidate.reason});
    }
  }
  countVotes();
}

void Raft::countVotes() {
  const CandidateState& candidate = *running();
  switch (tally(configuration(), candidate.votes)) {
    case VoteResult::Pending: return retrySplitVote();
    case VoteResult::Lost: becomeFollower(term(), MemberId{}); return;
    case VoteResult::Won: break;
  }
  if (candidate.campaign == Campaign::PreVote) {
    campaign(VoteReason::Timeout);
  } else {
    becomeLeader();
  }
}

// If only the crashed leader has not responded, nobody can win this term, and waiting for it gains nothing.
void Raft::retrySplitVote() {
  const CandidateState& candidate = *running();
  if (!candidate.afterCrash || now_ - candidate.votedAt > options_.heartbeatInterval) return;
  const auto silent = std::ranges::count_if(configuration().members, [&](const Member& m) {
    return configuration().isVoter(m.id) && !candidate.votes.contains(m.id);
  });
  if (silent != 1 || std::ranges::all_of(candidate.votes, [](const auto& vote) { return vote.second; }))
    return;
  timer_.retrySplitVote(now_);
}

void Raft::becomeFollower(Term inTerm, MemberId leader) {
  ensure(inTerm >= term(), "TermNeverFalls",
         [&] { return std::to_string(term().value) + " to " + std::to_string(inTerm.value); });
  const bool wasFollower = std::holds_alternative<FollowerState>(roleState_);
  if (LeaderState* old = leading()) {
    failReads(old->reads.takeAll(), OutcomeCode::Unavailable);
    timer_.noteLeaderContact(contactAt());
    if (old->jointChange) finish(*old->jointChange, OutcomeCode::Unknown);
    // Committed proposals stay, and succeed when they are applied.
    while (const auto handle = proposals_.takeUncommitted(commit_)) finish(*handle, OutcomeCode::Unknown);
  }
  if (inTerm > term()) adoptTerm(inTerm);
  roleState_ = FollowerState{};
  leader_ = leader;
  appendGathered();  // which refuses them now: they are definitely not done
  if (!wasFollower || leader) resetElectionTimer();
  if (!leader) return;
  termLeader_ = leader;
  electedAt_ = now_;
  timer_.noteLeaderContact(now_);
  transfer_.noteLeader(leader_, ready_);
  forwardReads();
}

void Raft::becomeLeader() {
  ensure(!termLeader_ && hard_.votedFor() == self_, "OneLeaderPerTerm",
         [&] { return "term " + std::to_string(term().value) + " already has a leader"; });
  incoming_.abort(ready_);
  leader_ = termLeader_ = self_;
  electedAt_ = now_;
  // The first answers to its heartbeats may take as long as the votes have.
  timer_.timeout().noteGap(now_, now_ - running()->askedAt);
  roleState_ = LeaderState{};
  LeaderState& leader = *leading();
  leader.nextHeartbeat = now_ + options_.heartbeatInterval;
  leader.firstIndexOfTerm = next(log_.lastIndex());
  configurationChanged();
  appendOwn(NoOp{});  // entries of older terms commit only with one of this term (5.4.2)
  broadcast();
  transfer_.noteLeader(leader_, ready_);
  for (const PendingRead& read : reads_.takeForwarded()) leader.reads.add(read);
}

// A leader that a majority no longer answers steps down, so that clients are not kept waiting and a majority
// that it cannot reach is not held back by those who still hear it (openraft#2080).
void Raft::checkQuorum() {
  LeaderState* leader = leading();
  if (leader == nullptr || now_ < leader->heardUntil) return;
  const Duration patience = timer_.timeout().forQuorum(now_, leader->learners);
  auto until = MonotonicTime::max();
  const bool heard = hasQuorum(configuration(), [&](MemberId id) {
    if (id == self_) return true;
    const auto progress = leader->progress.find(id);
    if (progress == leader->progress.end()) return false;
    const MonotonicTime silentAt = progress->second.lastContact + patience;
    if (now_ < silentAt) until = std::min(until, silentAt);
    return now_ < silentAt;
  });
  leader->heardUntil = until;
  if (heard) {
    leader->forgivenUntil.reset();
    return;
  }
  if (leader->forgivenUntil && now_ < *leader->forgivenUntil) {
    leader->heardUntil = *leader->forgivenUntil;
    return;
  }
  // The silent voters may still hear this node. If only its links are slow, it would win the next election, because they
  // have learned to wait for it.
  const MemberId heir = furthestSilentVoter(*leader, configuration(), now_ - timer_.timeout().at(now_));
  if (heir && !transfer_.isActive()) send(heir, TimeoutNow{});
  resign(Alarm::QuorumLost);
}

// What the others have answered while this node stood still has come and waits to be read. Not after a longer
// pause: then they have elected somebody else.
void Raft::forgiveOwnPause(Duration pause) {
  LeaderState* leader = leading();
  const bool stood = pause > 2 * options_.heartbeatInterval && pause < 2 * options_.electionTimeout;
  if (leader == nullptr || !stood || leader->forgivenUntil) return;
  leader->forgivenUntil = now_ + options_.heartbeatInterval;
}

// A full disk cannot take the vote that would follow: a yes would only raise the term, again and again.
void Raft::on(MemberId from, const PreVoteRequest& request, const Message& message) {
  if (isVoteBeingWritten()) return;  // The current election may still succeed, and the sender asks again.
  const Term proposed = next(message.term);
  const bool upToDate = log_.isUpToDate(request.lastIndex, request.lastTerm);
  if (!upToDate) needed_ = true;
  const bool granted =
      mayVote() && !storeFull_ && proposed > term() && !hearsLeaderOtherThan(from) && upToDate;
  if (granted) yieldTo(from, request);
  const bool awaitsOtherCandidate = hard_.votedFor() && hard_.votedFor() != self_ && !termLeader_;
  // The candidate is behind this node, and neither has a leader.
  if ((!upToDate || proposed <= term()) && !leader_ && !awaitsOtherCandidate) timer_.campaignSoon(now_);
  sendWhenDurable(from, PreVoteReply{proposed, granted});  // it carries our term
}

// Followers notice a crash at the same moment, and would split the vote. Of two that ask at once, the one with the
// older log, or else the higher id, withdraws.
void Raft::yieldTo(MemberId candidate, const PreVoteRequest& request) {
  if (CandidateState* own = running()) {
    const bool sameLog = request.lastIndex == log_.lastIndex() && request.lastTerm == log_.lastTerm();
    if (own->campaign != Campaign::PreVote || (sameLog && self_ < candidate)) return;
    own->withdrawn = true;
  } else if (!timer_.suspectsLeader(now_)) {
    return;
  }
  timer_.clearSuspicion();
  leader_ = MemberId{};
  resetElectionTimer();
}

void Raft::on(MemberId from, const PreVoteReply& reply, const Message&) {
  CandidateState* candidate = running();
  const bool asked =
      candidate != nullptr && candidate->campaign == Campaign::PreVote && reply.proposed == next(term());
  if (!asked || candidate->withdrawn) return;
  candidate->votes[from] = reply.granted;
  countVotes();
}

void Raft::on(MemberId from, const VoteRequest& request, const Message&) {
  const bool free = !hard_.votedFor() || hard_.votedFor() == from;
  const bool leaderless = !termLeader_ || termLeader_ == from;
  const bool granted =
      mayVote() && free && leaderless && log_.isUpToDate(request.lastIndex, request.lastTerm);
  if (granted) {
    if (running() != nullptr) becomeFollower(term(), MemberId{});
    hard_.voteFor(from);
    resetElectionTimer();
  } else if (!hard_.votedFor() && !termLeader_) {
    timer_.campaignSoon(now_);
  }
  sendWhenDurable(from, VoteReply{granted});
}

void Raft::on(MemberId from, const VoteReply& reply, const Message&) {
  CandidateState* candidate = running();
  if (candidate == nullptr) return;
  if (candidate->campaign == Campaign::PreVote) {
    if (!candidate->lateVotes.contains(self_)) return;
    candidate->lateVotes[from] = reply.granted;
    if (tally(configuration(), candidate->lateVotes) == VoteResult::Won) becomeLeader();
    return;
  }
  candidate->votes[from] = reply.granted;
  countVotes();
}

}  // namespace clusterkit::raft
