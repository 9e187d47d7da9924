// Raft as a pure state machine: step(Event) -> Ready. No thread, clock, file, socket, random device or log
// line; equal seeds and equal events give equal results. One thread at a time.
//
// Order of a Ready's handling: ready.hpp. Order of events: Tick first, ever; then Tick{now} before each
// group of events, and at nextDeadline() at the latest. The first Ready asks for a restore when there is a
// snapshot. A broken invariant throws InvariantBroken; the object must not be used after that.
//
// The classes in parts/ own most of the state, and do not know Raft. Raft has the role, the log and the
// commit index, and the rules that involve several parts. raft.cpp dispatches, and each topic has one source
// file, named above its methods.
#pragma once

#include <optional>
#include <vector>

#include "configuration_history.hpp"
#include "events.hpp"
#include "log.hpp"
#include "options.hpp"
#include "parts/acknowledgements.hpp"
#include "parts/apply_cursor.hpp"
#include "parts/change_reporter.hpp"
#include "parts/election_timer.hpp"
#include "parts/hard_state_tracker.hpp"
#include "parts/incoming_snapshot.hpp"
#include "parts/leadership_transfer.hpp"
#include "parts/local_reads.hpp"
#include "parts/local_snapshots.hpp"
#include "parts/log_repair.hpp"
#include "parts/proposals.hpp"
#include "prng.hpp"
#include "ready.hpp"
#include "roles.hpp"

namespace clusterkit::raft {

// Messages that were dropped, by reason. Only counted: nothing else follows from them.
struct Counters {
  std::uint64_t otherCluster = 0;
  std::uint64_t wrongAddress = 0;  // not for this member, or `from` is not who sent it
  std::uint64_t unknownMember = 0;
  std::uint64_t removedMember = 0;
  std::uint64_t staleTerm = 0;
  std::uint64_t impossible = 0;  // claims what cannot be, such as an acknowledgement beyond the leader's log

  bool operator==(const Counters&) const = default;
};

struct Status {
  Role role = Role::Follower;
  Term term;
  MemberId votedFor, leader;
  LogIndex commitIndex, appliedIndex, lastIndex, durableIndex, firstIndex, snapshotIndex, configurationIndex;
  Term lastTerm;
  MonotonicTime electedAt;  // when the present leader became known; meaningless while leader is 0
  // A follower: when it last heard a leader. The leader: by when a majority had answered, or elected it. The
  // beginning of time: never in this run.
  MonotonicTime contactAt;
  bool repairing = false;
  std::uint64_t logBytes = 0, uncommittedBytes = 0;
  Counters counters;
};

class Raft {
 public:
  // Throws std::invalid_argument for options with a problem() or a state that contradicts itself.
  Raft(Options options, InitialState initial, std::uint64_t seed);

  // The Ready is good until the next step; what is in it may be moved away.
  Ready& step(const Event& event);
  // The same as a Tick and then the event, with one Ready for both.
  Ready& step(MonotonicTime now, const Event& event);

  Status status() const;
  const Counters& counters() const { return counters_; }
  Role role() const;
  Term term() const { return hard_.term(); }
  MemberId leader() const { return leader_; }
  const Configuration& configuration() const { return configurations_.latest(); }
  // Leader only, else null. Every other member is in it.
  const Progress* progressOf(MemberId member) const;
  const Log& log() const { return log_; }
  // No Tick is needed before this.
  MonotonicTime nextDeadline() const;
  // A snapshot is on its way to some follower: the driver may close its read handle when this is false.
  bool isSendingSnapshot() const;

 private:
  // What an append is sent for: entries, or news of a commit that does not wait; any such news; anyway.
  enum class Hint : std::uint8_t { OnlyNews, AllNews, Always };

  // raft.cpp: events
  void beginStep();
  Ready& endStep();
  void on(const Tick& event);
  void on(const Receive& event);
  void on(const Durable& event);
  void on(const StoreFull& event);
  void on(const StoreWritable& event);
  void on(const PeerUp& event);
  void on(const PeerDown& event);
  bool isWelcome(MemberId from, const Message& message);
  bool settleTerm(const Message& message);
  void answerOldTerm(const Message& message);
  void noteContact(const Message& message);
  MonotonicTime contactAt() const;
  void heedLeader(MemberId leader);

  // election.cpp
  void tickElection();
  bool mayCampaign() const;
  bool hearsLeaderOtherThan(MemberId candidate) const;
  bool mayVote() const;
  bool isVoteBeingWritten() const;
  void resetElectionTimer();
  void yieldTo(MemberId candidate, const PreVoteRequest& request);
  void preCampaign();
  void campaign(VoteReason reason);
  void requestVotes();
  void countVotes();
  void retrySplitVote();
  void becomeFollower(Term inTerm, MemberId leader);
  void becomeLeader();
  void checkQuorum();
  void forgiveOwnPause(Duration pause);
  void on(MemberId from, const PreVoteRequest& request, const Message& message);
  void on(MemberId from, const PreVoteReply& reply, const Message& message);
  void on(MemberId from, const VoteRequest& request, const Message& message);
  void on(MemberId from, const VoteReply& reply, const Message& message);

  // replication.cpp: the leader's side
  Progress* follower(MemberId member);  // null unless leading it
  void broadcast();
  void replicateTo(MemberId member, Progress& progress, Hint hint);
  bool sendAppend(MemberId member, Progress& progress, Hint hint);
  bool isWindowFull(MemberId member, const Progress& p) const;
  void tickCommitNews();
  void tickLearnerBudget();
  void tickHeartbeat();
  void sendHeartbeats();
  void sendHeartbeat(MemberId member, Progress& progress);
  void on(MemberId from, const AppendAccepted& reply, const Message& message);
  void on(MemberId from, const AppendRejected& reply, const Message& message);
  void on(MemberId from, const HeartbeatReply& reply, const Message& message);

  // append.cpp: the follower's side
  void on(MemberId from, const AppendRequest& request, const Message& message);
  void on(MemberId from, const Heartbeat& request, const Message& message);
  void rejectAppend(const AppendRequest& request);
  void storeEntries(const AppendRequest& request);
  void acknowledge();
  void checkRepaired();

  // commit.cpp
  void on(const Propose& event);
  void tickGroupCommit();
  void appendGathered();
  OutcomeCode admit(const Bytes& command) const;
  void appendOwn(EntryPayload payload);
  void leaderCommit();
  std::optional<LogIndex> secondDisk() const;
  LogIndex onSecondDisk(LogIndex reached);
  void announceCommit(LogIndex before);
  void advanceCommit(LogIndex to);
  void handOut();
  void on(const Applied& event);
  void resolveApplied();

  // membership.cpp
  void on(const ChangeMembers& event);
  OutcomeCode admitChange(const MemberChange& change) const;
  bool hasCaughtUp(MemberId member) const;
  void configurationChanged();
  void configurationCommitted();
  void giveWay();
  void leaveJointWhenCommitted();
  void tellRemoved();
  void becomeRemoved();
  void on(MemberId from, const RemovedNotice& notice, const Message& message);

  // reads.cpp
  void on(const Barrier& event);
  void on(MemberId from, const ReadIndexRequest& request, const Message& message);
  void on(MemberId from, const ReadIndexReply& reply, const Message& message);
  void startReadRound();
  void confirmReadRounds();
  void readConfirmed(const PendingRead& read, LogIndex index);
  void failReads(const std::vector<PendingRead>& reads, OutcomeCode code);
  void forwardReads();
  void tickReads();
  std::size_t pendingReads() const;
  void askLater(const PendingRead& read);

  // snapshot_send.cpp
  void beginSnapshot(MemberId member, Progress& progress);
  void tickSnapshots();
  void on(const SnapshotBytesRead& event);
  void on(const SnapshotReadFailed& event);
  void on(MemberId from, const SnapshotReply& reply, const Message& message);
  void maybeTakeSnapshot();
  void doubtSnapshot(LogIndex index, Alarm why);
  void finishSnapshotTo(Progress& progress, const SnapshotReply& reply);
  void compactLog(LogIndex to);
  void tickRestingLog();
  void on(const SnapshotWritten& event);
  void on(const SnapshotNotWritten& event);

  // snapshot_receive.cpp
  void on(MemberId from, const SnapshotChunk& chunk, const Message& message);
  void replySnapshot(const SnapshotMeta& meta, SnapshotProgress progress);
  void commitIncoming();
  void installSnapshot(const SnapshotMeta& meta);
  void on(const SnapshotChunkWritten& event);
  void on(const SnapshotStored& event);
  void on(const SnapshotStoreFailed& event);
  void on(const SnapshotRestored& event);

  // transfer.cpp
  void on(const TransferLeadership& event);
  void on(MemberId from, const TimeoutNow& order, const Message& message);
  MemberId bestVoter() const;
  void beginTransfer(const LeadershipTransfer::Request& request);
  void tellTransferTarget();
  void tickTransfer();
  std::optional<Alarm> whyUnfit() const;
  void tickDiskPace();
  void tickFitness();
  void handOver();
  bool othersCouldElect() const;
  void resign(std::optional<Alarm> why);

  // persistence.cpp
  Raft(const Options& options, InitialState& initial, Prng prng);
  void loadState(InitialState& initial);
  void loadLog(InitialState& initial);
  void firstTick();
  void bootstrap(const Member& local);
  void adoptTerm(Term term);
  void truncateLog(LogIndex from);
  void appendEntry(Entry entry);
  void persistStep();
  void finishReady();
  void checkInvariants() const;

  // shared by all
  Message make(MemberId to, MessageBody&& body) const;
  void send(MemberId to, MessageBody&& body);
  void sendWhenDurable(MemberId to, MessageBody&& body);  // after the present term and vote are on disk
  void finish(Handle handle, OutcomeCode code);
  bool isLeader() const { return std::holds_alternative<LeaderState>(roleState_); }
  LeaderState* leading() { return std::get_if<LeaderState>(&roleState_); }
  const LeaderState* leading() const { return std::get_if<LeaderState>(&roleState_); }
  CandidateState* running() { return std::get_if<CandidateState>(&roleState_); }

  Options options_;
  ClusterId cluster_;
  MemberId self_;
  MonotonicTime now_;
  bool started_ = false;
  bool poisoned_ = false;

  // persistent (5.1); the copies on disk follow by batches
  HardStateTracker hard_;
  Log log_;
  ConfigurationHistory configurations_;
  Durability durability_;
  LocalSnapshots snapshots_;

  // The clients' calls wait here for their outcomes.
  Proposals proposals_;
  LocalReads reads_;
  LeadershipTransfer transfer_;

  // volatile
  RoleState roleState_;
  MemberId leader_;      // 0 = none is heard
  MemberId termLeader_;  // who has led in this term, kept when it is no longer heard
  MonotonicTime electedAt_;
  ElectionTimer timer_;
  LogIndex commit_;
  ApplyCursor apply_;
  bool removed_ = false;
  bool needed_ = false;  // our vote, by a candidate with an older log, since a leader was last heard
  bool storeFull_ = false;
  bool gaveWayFull_ = false;  // because of a full log, which has had no room since

  // These track what a follower gets from its leader.
  Acknowledgements acks_;
  LogRepair repair_;
  IncomingSnapshot incoming_;

  ChangeReporter reporter_;
  Counters counters_;
  Ready ready_;
};

}  // namespace clusterkit::raft
