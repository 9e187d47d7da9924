// Linearizable reads by read index (6.4): no log entry, no lease. Each round has an id of its own and is
// confirmed only by answers to heartbeats that carried it or a later one (etcd#20418).
#include "raft.hpp"

namespace clusterkit::raft {

std::size_t Raft::pendingReads() const { return reads_.size() + (isLeader() ? leading()->reads.size() : 0); }

void Raft::on(const Barrier& event) {
  if (removed_ || pendingReads() >= options_.maxPendingReads) {
    finish(event.handle, removed_ ? OutcomeCode::Unavailable : OutcomeCode::Refused);
    return;
  }
  askLater({event.handle, MemberId{}, RequestId{}, now_ + options_.readTimeout});
}

void Raft::askLater(const PendingRead& read) {
  if (LeaderState* leader = leading()) {
    leader->reads.add(read);
    startReadRound();
  } else {
    reads_.forward(read);
    forwardReads();
  }
}

// Before an entry of this term has committed, the leader does not know what is committed (etcd#7331).
void Raft::startReadRound() {
  LeaderState& leader = *leading();
  if (commit_ < leader.firstIndexOfTerm) return;
  if (!leader.reads.tryStart(now_, commit_, options_)) return;
  for (const auto& [member, progress] : quickestMajority(self_, configuration(), leader.progress))
    sendHeartbeat(member, *progress);
  confirmReadRounds();
}

void Raft::confirmReadRounds() {
  LeaderState& leader = *leading();
  while (const auto round = leader.reads.takeConfirmed(self_, configuration(), leader.progress)) {
    for (const PendingRead& read : round->reads) readConfirmed(read, round->index);
    startReadRound();
  }
}

void Raft::readConfirmed(const PendingRead& read, LogIndex index) {
  if (!read.member) return reads_.confirm(read, index, apply_, ready_);
  // It waits until it has applied so much: with the answer it hears what is committed.
  if (Progress* progress = follower(read.member)) replicateTo(read.member, *progress, Hint::AllNews);
  send(read.member, ReadIndexReply{read.request, true, index});
}

void Raft::failReads(const std::vector<PendingRead>& reads, OutcomeCode code) {
  for (const PendingRead& read : reads) {
    if (read.member) {
      send(read.member, ReadIndexReply{read.request, false, {}});
    } else {
      finish(read.handle, code);
    }
  }
}

void Raft::forwardReads() {
  if (isLeader() || !leader_) return;
  if (const auto id = reads_.nextRequest(now_, leader_))
    sendWhenDurable(leader_, ReadIndexRequest{*id});  // it carries our term
}

void Raft::on(MemberId from, const ReadIndexRequest& request, const Message&) {
  if (!isLeader() || pendingReads() >= options_.maxPendingReads) {
    sendWhenDurable(from, ReadIndexReply{request.id, false, {}});
    return;
  }
  askLater({Handle{}, from, request.id, now_ + options_.readTimeout});
}

void Raft::on(MemberId, const ReadIndexReply& reply, const Message&) {
  if (reads_.noteReply(now_, reply, apply_, ready_)) forwardReads();
}

void Raft::tickReads() {
  LeaderState* leader = leading();
  if (leader != nullptr && leader->reads.tryAskAll(now_)) sendHeartbeats();  // A round may outlive its reads.
  if (pendingReads() == 0) return;
  if (leader != nullptr) {
    failReads(leader->reads.takeExpiredWaiting(now_), OutcomeCode::Timeout);
    startReadRound();
    failReads(leader->reads.takeExpiredInRounds(now_), OutcomeCode::Timeout);
  }
  reads_.expire(now_, ready_);
  forwardReads();
}

}  // namespace clusterkit::raft
