// The way of a command: into the leader's log, committed (3.6), handed to the state machine; and what its
// client is told.
#include <algorithm>
#include <utility>

#include "invariant.hpp"
#include "quorum.hpp"
#include "raft.hpp"

namespace clusterkit::raft {

void Raft::on(const Propose& event) {
  proposals_.gather(event);
  LeaderState* leader = leading();
  if (leader != nullptr && leader->group.holdsBack(now_, proposals_.gathered(), proposals_.pending(),
                                                   options_.groupCommitPatience))
    return;
  appendGathered();
}

void Raft::tickGroupCommit() {
  const LeaderState* leader = leading();
  if (leader != nullptr && leader->group.due() && now_ >= *leader->group.due()) appendGathered();
}

void Raft::appendGathered() {
  if (LeaderState* leader = leading()) leader->group.leaves(proposals_.gathered(), proposals_.pending());
  bool appended = false;
  proposals_.drain([&](Bytes&& command, Handle handle) {
    const OutcomeCode code = admit(command);
    if (code != OutcomeCode::Ok) return finish(handle, code);
    appendOwn(std::move(command));
    proposals_.track(log_.lastIndex(), handle);
    appended = true;
  });
  if (!appended) return;
  leading()->news.carried();
  broadcast();
}

// Everything that is refused here is definitely not done.
OutcomeCode Raft::admit(const Bytes& command) const {
  const LeaderState* leader = leading();
  if (leader == nullptr) return leader_ ? OutcomeCode::NotLeader : OutcomeCode::Unavailable;
  if (transfer_.isActive()) return OutcomeCode::Refused;
  if (storeFull_) return OutcomeCode::NoSpace;
  if (command.size() > options_.maxEntryBytes) return OutcomeCode::TooLarge;
  const bool tooMuchUnderWay = log_.bytesAfter(commit_) >= options_.maxUncommittedBytes;
  return tooMuchUnderWay || log_.bytes() >= options_.maxLogBytes ? OutcomeCode::Refused : OutcomeCode::Ok;
}

void Raft::appendOwn(EntryPayload payload) {
  appendEntry(Entry{next(log_.lastIndex()), term(), std::move(payload)});
}

// Only an entry of the own term commits by counting; older ones commit with it (3.6.2, Figure 3.7). The
// leader counts itself by what is durable, not by what it has written.
void Raft::leaderCommit() {
  const LogIndex reached = quorumIndex(configuration(), [this](MemberId id) {
    if (id == self_) return durability_.durableIndex();
    const Progress* progress = progressOf(id);
    return progress == nullptr ? LogIndex{} : progress->matchIndex;
  });
  if (reached <= commit_) return;
  const LogIndex agreed = onSecondDisk(reached);
  if (agreed <= commit_) return;
  if (log_.termAt(agreed) != term()) return;
  const LogIndex before = commit_;
  advanceCommit(agreed);
  if (!isLeader()) return;
  const bool isLearner = !configuration().isVoter(self_) && configurations_.latestIndex() <= commit_;
  if (isLearner) return giveWay();  // it was only needed to bring its log to the voters
  announceCommit(before);
  startReadRound();
}

// How far the learner that keeps up best has come; none: a majority is more than one disk, or no learner
// keeps up.
std::optional<LogIndex> Raft::secondDisk() const {
  const auto& members = configuration().members;
  const auto votes = [](const Member& m) { return m.kind == MemberKind::Voter || m.outgoingVoter; };
  std::optional<LogIndex> furthest;
  if (members.size() == 1 || std::count_if(members.begin(), members.end(), votes) != 1) return furthest;
  for (const auto& [member, progress] : leading()->progress)
    if (hasCaughtUp(member)) furthest = std::max(furthest.value_or(LogIndex()), progress.matchIndex);
  return furthest;
}

// A single voter's disk would be the only one that has what is acknowledged, so a learner has it, too. Only
// one whose disk gets on is waited for: a full one answers heartbeats all the same. Committing later than
// the quorum allows is safe.
LogIndex Raft::onSecondDisk(LogIndex reached) {
  LeaderState& leader = *leading();
  const std::optional<LogIndex> second = secondDisk();
  if (!second || *second >= reached) {
    leader.secondAwaitedSince.reset();
    return reached;
  }
  if (!leader.secondAwaitedSince || *second > leader.secondReached) leader.secondAwaitedSince = now_;
  leader.secondReached = *second;
  return now_ - *leader.secondAwaitedSince < options_.electionTimeout ? *second : reached;
}

// A change of members is told at once: others wait for it.
void Raft::announceCommit(LogIndex before) {
  CommitNews& news = leading()->news;
  if (configurations_.latestIndex() > before) {
    news.release();
  } else if (news.holdsBack(now_, options_.commitNewsPatience)) {
    return;
  }
  broadcast();
}

void Raft::advanceCommit(LogIndex to) {
  if (to <= commit_) return;
  ensure(to <= log_.lastIndex(), "CommitWithinLog", [&] {
    return "commit " + std::to_string(to.value) + ", last " + std::to_string(log_.lastIndex().value);
  });
  const LogIndex before = std::exchange(commit_, to);
  if (configurations_.latestIndex() > before && configurations_.latestIndex() <= to) configurationCommitted();
  leaveJointWhenCommitted();
  incoming_.abortIfOvertaken(commit_, ready_);
}

// Only what is durable here too is applied, or a crash could take back what the state machine has seen
// (etcd#10508). A leader does not wait for its own disk: a majority has stored what is committed, and every
// write, read and lease renewal of the cluster would wait with it. It waits only to take a snapshot.
void Raft::handOut() {
  const bool runsAhead = isLeader() && !storeFull_ && !snapshots_.awaitsDisk();
  const LogIndex limit = runsAhead ? commit_ : std::min(commit_, durability_.durableIndex());
  apply_.handOut(log_, limit, options_.maxApplyBytes, ready_);
}

void Raft::on(const Applied& event) {
  if (!apply_.noteApplied(event.index)) return;
  resolveApplied();
  maybeTakeSnapshot();
}

void Raft::resolveApplied() {
  proposals_.finishApplied(apply_.applied(), ready_);
  reads_.finishApplied(apply_.applied(), ready_);
}

}  // namespace clusterkit::raft
