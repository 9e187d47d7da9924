// Dispatch: who may speak to us, what its term means, and which topic handles the event.
#include "raft.hpp"

#include <algorithm>
#include <utility>

#include "invariant.hpp"
#include "quorum.hpp"

namespace clusterkit::raft {
namespace {

// No cluster has so many elections. A term near the end of the numbers would be adopted and stored by all,
// and there would be no next one, ever.
constexpr std::uint64_t kMostTermsAhead = std::uint64_t{1} << 40;

bool isLeaderMessage(const Message& message) {
  return std::holds_alternative<AppendRequest>(message.body) ||
         std::holds_alternative<Heartbeat>(message.body) ||
         std::holds_alternative<SnapshotChunk>(message.body) ||
         std::holds_alternative<TimeoutNow>(message.body);
}

}  // namespace

Ready& Raft::step(const Event& event) {
  beginStep();
  ensure(started_ || std::holds_alternative<Tick>(event), "TickComesFirst",
         [] { return std::string("the first event must say what time it is"); });
  std::visit([this](const auto& e) { on(e); }, event);
  return endStep();
}

Ready& Raft::step(MonotonicTime now, const Event& event) {
  beginStep();
  on(Tick{now});
  std::visit([this](const auto& e) { on(e); }, event);
  return endStep();
}

void Raft::beginStep() {
  ensure(!poisoned_, "NoStepAfterABrokenInvariant",
         [] { return std::string("this object has thrown before"); });
  poisoned_ = true;  // stays so when something throws
  ready_.clear();
}

Ready& Raft::endStep() {
  finishReady();
  checkInvariants();
  poisoned_ = false;
  return ready_;
}

void Raft::on(const Tick& event) {
  const MonotonicTime before = std::exchange(now_, std::max(now_, event.now));
  if (!started_) firstTick();
  forgiveOwnPause(now_ - before);
  tickElection();
  tickGroupCommit();
  tickCommitNews();
  tickLearnerBudget();
  tickHeartbeat();
  checkQuorum();
  tickTransfer();
  tickFitness();
  tickDiskPace();
  tickReads();
  tickSnapshots();
  tickRestingLog();
  maybeTakeSnapshot();  // one that could not be written is due again, also where nobody writes
}

void Raft::on(const Receive& event) {
  const Message& message = event.message;
  if (message.cluster != cluster_) {
    ++counters_.otherCluster;
    return;
  }
  if (message.to != self_ || message.from != event.from || message.from == self_ || !message.from) {
    ++counters_.wrongAddress;
    return;
  }
  if (message.term.value > term().value && message.term.value - term().value > kMostTermsAhead) {
    ++counters_.impossible;
    return;
  }
  if (removed_ || !isWelcome(event.from, message) || !settleTerm(message)) return;
  noteContact(message);
  std::visit([&](const auto& body) { on(message.from, body, message); }, message.body);
}

// Known are the members of the committed configuration and of the one in force: one that is not committed may
// be taken back, and who it removes may be the leader that does so. A member that we do not know may still be
// one, for we may have missed a change: its word is taken when it shows a newer configuration than ours,
// which a stranger cannot.
bool Raft::isWelcome(MemberId from, const Message& message) {
  const auto& committed = configurations_.asOf(commit_);
  if (configuration().contains(from) || committed.configuration->contains(from)) return true;
  if (committed.configuration->isRemoved(from)) {
    ++counters_.removedMember;
    send(from, RemovedNotice{committed.index});
    return false;
  }
  if (message.configurationIndex > configurations_.latestIndex()) return true;
  ++counters_.unknownMember;
  return false;
}

// Adopts a newer term, answers an older one. False: the message has nothing more to say.
bool Raft::settleTerm(const Message& message) {
  // A question about a vote changes nothing, and a notice of removal must reach a node whose term has run
  // ahead.
  if (std::holds_alternative<PreVoteRequest>(message.body) ||
      std::holds_alternative<RemovedNotice>(message.body)) {
    return true;
  }
  if (message.term > term()) {
    // Stickiness (4.2.3): while a leader is heard, nobody else's candidacy moves our term.
    const auto* vote = std::get_if<VoteRequest>(&message.body);
    if (vote != nullptr && vote->reason == VoteReason::Timeout && hearsLeaderOtherThan(message.from))
      return false;
    becomeFollower(message.term, isLeaderMessage(message) ? message.from : MemberId{});
    return true;
  }
  if (message.term == term() || std::holds_alternative<PreVoteReply>(message.body)) return true;
  ++counters_.staleTerm;
  answerOldTerm(message);
  return false;
}

// Our term is the answer: it makes an old leader or candidate step down. Claims nothing else.
void Raft::answerOldTerm(const Message& message) {
  if (std::holds_alternative<VoteRequest>(message.body)) sendWhenDurable(message.from, VoteReply{});
  if (isLeaderMessage(message)) sendWhenDurable(message.from, HeartbeatReply{});
}

// Only answers to what the leader sent show that it is heard; a follower's own requests do not (one-way
// cuts).
void Raft::noteContact(const Message& message) {
  Progress* progress = follower(message.from);
  if (progress == nullptr || message.term != term()) return;
  const bool answer = std::holds_alternative<AppendAccepted>(message.body) ||
                      std::holds_alternative<AppendRejected>(message.body) ||
                      std::holds_alternative<HeartbeatReply>(message.body) ||
                      std::holds_alternative<SnapshotReply>(message.body);
  if (!answer) return;
  const Duration gap = now_ - progress->lastContact;
  // A member that lacks the newest configuration may have been a learner until now, which is asked less often.
  if (progress->heardInTerm && timer_.timeout().isLate(gap) &&
      progress->matchIndex >= configurations_.latestIndex() && configuration().isVoter(message.from))
    timer_.timeout().noteGap(now_, gap);
  progress->lastContact = now_;
  progress->heardInTerm = true;
}

MonotonicTime Raft::contactAt() const {
  const LeaderState* leader = leading();
  if (leader == nullptr) return timer_.lastLeaderContact();
  const MonotonicTime answered = quorumTime(configuration(), [&](MemberId id) {
    if (id == self_) return now_;
    const auto progress = leader->progress.find(id);
    const bool heard = progress != leader->progress.end() && progress->second.heardInTerm;
    return heard ? progress->second.lastContact : MonotonicTime{};
  });
  return std::max(answered, electedAt_);
}

// A message of this term's leader has come.
void Raft::heedLeader(MemberId leader) {
  ensure(!isLeader() && (!termLeader_ || termLeader_ == leader), "OneLeaderPerTerm", [&] {
    return "term " + std::to_string(term().value) + " is led by " + hex64(termLeader_.value) + " and " +
           hex64(leader.value);
  });
  const Duration gap = now_ - timer_.lastLeaderContact();
  if (termLeader_ && timer_.timeout().isLate(gap) && configuration().isVoter(self_))
    timer_.timeout().noteGap(now_, gap);
  if (running() != nullptr || leader_ != leader) becomeFollower(term(), leader);
  timer_.noteLeaderContact(now_);
  needed_ = false;
  resetElectionTimer();
}

void Raft::on(const Durable& event) {
  const bool wasVoting = isVoteBeingWritten();
  durability_.complete(event.batch);
  if (wasVoting && !isVoteBeingWritten() && !leader_) resetElectionTimer();
  hard_.releaseHeld(durability_, ready_);
  commitIncoming();
  if (CandidateState* candidate = running(); candidate != nullptr && candidate->campaign == Campaign::Vote &&
                                             candidate->votes.count(self_) == 0 &&
                                             durability_.isDurable(candidate->selfVote)) {
    requestVotes();
  }
  if (isLeader()) {
    leaderCommit();
  } else if (leader_) {
    acks_.scheduleIfAdvanced(durability_.durableIndex());
  }
  checkRepaired();
}

// Whoever stores an entry that we cannot has more room than we have: tickFitness() looks for one.
void Raft::on(const StoreFull&) {
  if (std::exchange(storeFull_, true) || !isLeader()) return;
  appendOwn(NoOp{});
  broadcast();
}

void Raft::on(const StoreWritable&) { storeFull_ = false; }

void Raft::on(const PeerUp& event) {
  if (event.member == leader_ && timer_.suspectsLeader(now_)) {
    timer_.clearSuspicion();
    resetElectionTimer();
  }
  Progress* progress = follower(event.member);
  if (progress == nullptr) return;
  progress->probeSent = false;
  if (progress->snapshot) progress->snapshot->noteReconnected(now_, ready_);
  replicateTo(event.member, *progress, Hint::Always);
}

void Raft::on(const PeerDown& event) {
  const bool isOurLeader = leader_ && event.member == leader_ && !isLeader();
  if (isOurLeader && configuration().isVoter(self_)) timer_.suspectLeader(now_);
  Progress* progress = follower(event.member);
  if (progress == nullptr || progress->state != ProgressState::Replicate) return;
  progress->becomeProbe(next(progress->matchIndex));  // what was under way is lost
}

Role Raft::role() const {
  if (removed_) return Role::Removed;
  if (isLeader()) return Role::Leader;
  if (const auto* candidate = std::get_if<CandidateState>(&roleState_)) {
    return candidate->campaign == Campaign::PreVote ? Role::PreCandidate : Role::Candidate;
  }
  return configuration().isVoter(self_) ? Role::Follower : Role::Learner;
}

Progress* Raft::follower(MemberId member) { return const_cast<Progress*>(progressOf(member)); }

const Progress* Raft::progressOf(MemberId member) const {
  const LeaderState* leader = leading();
  if (leader == nullptr) return nullptr;
  const auto progress = leader->progress.find(member);
  return progress == leader->progress.end() ? nullptr : &progress->second;
}

MonotonicTime Raft::nextDeadline() const {
  if (!started_) return now_;
  const LeaderState* leader = leading();
  MonotonicTime deadline = leader != nullptr ? leader->nextHeartbeat : timer_.deadline();
  deadline = std::min(deadline, transfer_.deadline());
  if (leader != nullptr) {
    deadline =
        std::min({deadline, leader->group.due().value_or(deadline), leader->news.due().value_or(deadline),
                  leader->learnerBudget.due().value_or(deadline), leader->reads.deadline(now_)});
  }
  if (pendingReads() > 0 || hard_.writtenCommit() != commit_) {
    deadline = std::min(deadline, now_ + options_.heartbeatInterval);
  }
  return deadline;
}

Status Raft::status() const {
  Status s;
  s.role = role();
  s.term = term();
  s.votedFor = hard_.votedFor();
  s.leader = leader_;
  s.commitIndex = commit_;
  s.appliedIndex = apply_.applied();
  s.lastIndex = log_.lastIndex();
  s.lastTerm = log_.lastTerm();
  s.durableIndex = durability_.durableIndex();
  s.firstIndex = log_.firstIndex();
  s.snapshotIndex = snapshots_.newest().index;
  s.configurationIndex = configurations_.latestIndex();
  s.electedAt = electedAt_;
  s.contactAt = contactAt();
  s.repairing = repair_.isActive();
  s.logBytes = log_.bytes();
  s.uncommittedBytes = log_.bytesAfter(commit_);
  s.counters = counters_;
  return s;
}

Message Raft::make(MemberId to, MessageBody&& body) const {
  return Message{cluster_, self_, to, term(), configurations_.latestIndex(), std::move(body)};
}

void Raft::send(MemberId to, MessageBody&& body) { ready_.messages.push_back(make(to, std::move(body))); }

void Raft::sendWhenDurable(MemberId to, MessageBody&& body) {
  hard_.sendWhenDurable(make(to, std::move(body)), durability_, ready_);
}

void Raft::finish(Handle handle, OutcomeCode code) {
  ready_.outcomes.push_back(
      {handle, code, LogIndex{}, code == OutcomeCode::NotLeader ? leader_ : MemberId{}});
}

}  // namespace clusterkit::raft
