// Elections: pre-vote (9.6), votes (3.4), leader stickiness (4.2.3) and the leader's check that it is still
// heard (6.2).
#include <algorithm>
#include <utility>

#include "invariant.hpp"
#include "quorum.hpp"
#include "raft.hpp"

namespace clusterkit::raft {
namespace {

// A disk that takes longer for a vote has hung, which says nothing about the disks of the other voters.
constexpr int kSlowVoteTimeouts = 4;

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
  if (isLeader() || now_ < electionDeadline_) return;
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
  return votes && !repairing_ && !removed_ && !storeFull_ && !logIsBeingReplaced();
}

// The candidate's configuration decides who votes, so a promoted learner that does not know it yet votes all
// the same.
bool Raft::mayVote() const { return !repairing_ && !configuration().members.empty(); }

// A leader that asks for votes itself leads no longer, so it does not count as heard.
bool Raft::hearsLeaderOtherThan(MemberId candidate) const {
  if (isLeader()) return true;
  if (!leader_ || leader_ == candidate) return false;
  if (suspectsLeader()) return now_ < heartbeatOverdueAt(lastLeaderContact_);
  return now_ - lastLeaderContact_ < timeout_.at(now_);
}

// The election cannot go on before the vote has left this node, so that time does not count against it.
bool Raft::isVoteBeingWritten() const { return votedFor_ && !durability_.isDurable(hardStateBatch()); }

MonotonicTime Raft::heartbeatOverdueAt(MonotonicTime lastSign) const {
  return std::max(lastSign, lastHeartbeat_ + options_.heartbeatInterval) + options_.heartbeatInterval / 5;
}

// The kernel closes the connections of a crashed process at once. It may also be only this node's connection
// that broke: then the next heartbeat still arrives, or the voters that hear the leader refuse the pre-vote.
void Raft::suspectLeader() {
  if (!configuration().isVoter(self_)) return;
  suspectUntil_ = now_ + options_.electionTimeout;
  const MonotonicTime before = electionDeadline_;
  resetElectionTimer();
  electionDeadline_ = std::min(electionDeadline_, before);
}

// A learner hears the leader less often, and does nothing but forget it.
void Raft::resetElectionTimer() {
  const auto upTo = [this](Duration spread) {
    return Duration(static_cast<Duration::rep>(prng_.below(static_cast<std::uint64_t>(spread.count()))));
  };
  if (suspectsLeader()) {
    electionDeadline_ = heartbeatOverdueAt(now_) + upTo(options_.heartbeatInterval) / 5;
    return;
  }
  const Duration timeout = timeout_.at(now_);
  const bool isPatient = !needed_ && !configuration().isVoter(self_);
  // Without a leader the spread rises with the timeout, or candidates on slow links would collide every time.
  electionDeadline_ =
      now_ + timeout * (isPatient ? 2 : 1) + upTo(leader_ ? options_.electionTimeout : timeout);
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
  if (campaignedIn_ && campaignedIn_ == term_ && !termLeader_) timeout_.noteFailedElection(now_);
  const bool afterCrash = suspectsLeader();
  adoptTerm(next(term_));
  campaignedIn_ = term_;
  voteFor(self_);
  leader_ = MemberId{};
  CandidateState candidate;
  candidate.campaign = Campaign::Vote;
  candidate.reason = reason;
  candidate.selfVote = hardStateBatch();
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
  // The voters may need as long for their votes. A further term would depose the winner of this one.
  electionDeadline_ += std::min(now_ - candidate.votedAt, kSlowVoteTimeouts * options_.electionTimeout);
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
    case VoteResult::Lost: becomeFollower(term_, MemberId{}); return;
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
  const auto spread = static_cast<std::uint64_t>(options_.heartbeatInterval.count());
  electionDeadline_ = now_ + Duration(static_cast<Duration::rep>(prng_.below(spread)));
}

void Raft::becomeFollower(Term term, MemberId leader) {
  ensure(term >= term_, "TermNeverFalls",
         [&] { return std::to_string(term_.value) + " to " + std::to_string(term.value); });
  const bool wasFollower = std::holds_alternative<FollowerState>(roleState_);
  if (LeaderState* old = leading()) {
    failLeaderReads();
    lastLeaderContact_ = contactAt();
    departing_ = std::exchange(old->transfer, std::nullopt);
    if (old->jointChange) finish(*old->jointChange, OutcomeCode::Unknown);
    failUncommitted();
  }
  if (term > term_) adoptTerm(term);
  roleState_ = FollowerState{};
  leader_ = leader;
  appendGathered();  // which refuses them now: they are definitely not done
  if (!wasFollower || leader) resetElectionTimer();
  if (!leader) return;
  termLeader_ = leader;
  electedAt_ = lastLeaderContact_ = now_;
  settleTransfer();
  forwardReads();
}

void Raft::becomeLeader() {
  ensure(!termLeader_ && votedFor_ == self_, "OneLeaderPerTerm",
         [&] { return "term " + std::to_string(term_.value) + " already has a leader"; });
  if (incoming_) {
    ready_.snapshotSteps.emplace_back(std::in_place_type<AbortSnapshot>);
    incoming_.reset();
  }
  leader_ = termLeader_ = self_;
  electedAt_ = now_;
  // The first answers to its heartbeats may take as long as the votes have.
  timeout_.noteGap(now_, now_ - running()->askedAt);
  roleState_ = LeaderState{};
  LeaderState& leader = *leading();
  leader.nextHeartbeat = now_ + options_.heartbeatInterval;
  leader.firstIndexOfTerm = next(log_.lastIndex());
  configurationChanged();
  appendOwn(NoOp{});  // entries of older terms commit only with one of this term (5.4.2)
  broadcast();
  settleTransfer();
  for (auto* readers : {&forwarded_.asked, &forwarded_.waiting}) {
    leader.waitingReads.insert(leader.waitingReads.end(), readers->begin(), readers->end());
    readers->clear();
  }
}

// A leader that a majority no longer answers steps down, so that clients are not kept waiting and a majority
// that it cannot reach is not held back by those who still hear it (openraft#2080).
void Raft::checkQuorum() {
  LeaderState* leader = leading();
  if (leader == nullptr || now_ < leader->heardUntil) return;
  const Duration patience = timeout_.forQuorum(now_, leader->learners);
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
  const MemberId heir = furthestSilentVoter(*leader, configuration(), now_ - timeout_.at(now_));
  if (heir && !leader->transfer) send(heir, TimeoutNow{});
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
      mayVote() && !storeFull_ && proposed > term_ && !hearsLeaderOtherThan(from) && upToDate;
  if (granted) yieldTo(from, request);
  const bool awaitsOtherCandidate = votedFor_ && votedFor_ != self_ && !termLeader_;
  if ((!upToDate || proposed <= term_) && !leader_ && !awaitsOtherCandidate) campaignSoon();
  sendWhenDurable(from, PreVoteReply{proposed, granted});  // it carries our term
}

// This node has refused a candidate that is behind it, and neither has a leader. The timeout may have grown
// because of the former leader's links, so it waits no longer than the configured one.
void Raft::campaignSoon() {
  electionDeadline_ = std::min(electionDeadline_, std::max(abstainsUntil_, now_ + options_.electionTimeout));
}

// Followers notice a crash at the same moment, and would split the vote. Of two that ask at once, the one with the
// older log, or else the higher id, withdraws.
void Raft::yieldTo(MemberId candidate, const PreVoteRequest& request) {
  if (CandidateState* own = running()) {
    const bool sameLog = request.lastIndex == log_.lastIndex() && request.lastTerm == log_.lastTerm();
    if (own->campaign != Campaign::PreVote || (sameLog && self_ < candidate)) return;
    own->withdrawn = true;
  } else if (!suspectsLeader()) {
    return;
  }
  suspectUntil_ = {};
  leader_ = MemberId{};
  resetElectionTimer();
}

void Raft::on(MemberId from, const PreVoteReply& reply, const Message&) {
  CandidateState* candidate = running();
  const bool asked =
      candidate != nullptr && candidate->campaign == Campaign::PreVote && reply.proposed == next(term_);
  if (!asked || candidate->withdrawn) return;
  candidate->votes[from] = reply.granted;
  countVotes();
}

void Raft::on(MemberId from, const VoteRequest& request, const Message&) {
  const bool free = !votedFor_ || votedFor_ == from;
  const bool leaderless = !termLeader_ || termLeader_ == from;
  const bool granted =
      mayVote() && free && leaderless && log_.isUpToDate(request.lastIndex, request.lastTerm);
  if (granted) {
    if (running() != nullptr) becomeFollower(term_, MemberId{});
    voteFor(from);
    resetElectionTimer();
  } else if (!votedFor_ && !termLeader_) {
    campaignSoon();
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
