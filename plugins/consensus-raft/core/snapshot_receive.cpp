// Snapshots from the leader: chunks into the store, then log, configuration and state machine are replaced
// (5.3). Never an older state over a newer one; a log that agrees with the snapshot keeps what comes after
// it.
#include <optional>

#include "invariant.hpp"
#include "raft.hpp"

namespace clusterkit::raft {

void Raft::on(MemberId from, const SnapshotChunk& chunk, const Message& message) {
  heedLeader(from);
  const SnapshotMeta& meta = chunk.meta;
  const bool plausible = meta.index && meta.term && meta.term <= message.term && meta.configuration &&
                         meta.configuration->isWellFormed() && meta.configurationIndex <= meta.index &&
                         chunk.bytes.size() <= meta.totalSize &&
                         chunk.offset <= meta.totalSize - chunk.bytes.size();
  if (!plausible) {
    ++counters_.impossible;
    return;
  }
  if (apply_.isRestoring() || incoming_.replacesLog()) return;
  if (meta.index <= commit_ || log_.matches(meta.index, meta.term)) {
    // Nothing to replace: all of it is here (Log Matching), and committed.
    acks_.verifyUpTo(meta.index);
    advanceCommit(meta.index);
    incoming_.abortIfOvertaken(commit_, ready_);
    replySnapshot(meta, SnapshotProgress::UpToDate);
    return;
  }
  snapshots_.withdraw(ready_);  // The storage plugin writes one snapshot at a time.
  if (!incoming_.receive(chunk, term(), ready_)) replySnapshot(meta, SnapshotProgress::Partial);
}

void Raft::replySnapshot(const SnapshotMeta& meta, SnapshotProgress progress) {
  if (!leader_ || isLeader()) return;
  const LogIndex match = acks_.match(durability_.durableIndex());
  if (progress == SnapshotProgress::UpToDate) acks_.noteSent(match);
  sendWhenDurable(leader_, SnapshotReply{meta.index, meta.term, progress, incoming_.written(), match});
}

// Entries that a full disk or a full queue has held up must not reach the store after the snapshot: they
// would continue a log that is no longer there.
void Raft::commitIncoming() {
  if (durability_.durableIndex() < log_.lastIndex() || !hard_.isDurable(durability_)) return;
  incoming_.commitIfComplete(ready_);
}

void Raft::on(const SnapshotChunkWritten& event) {
  if (!incoming_.noteWritten(event)) return;
  if (incoming_.replacesLog()) {
    if (running() != nullptr) becomeFollower(term(), MemberId{});  // the log it campaigns with is replaced
    commitIncoming();
    return;
  }
  const SnapshotMeta meta = incoming_.meta();
  incoming_.abortIfOvertaken(commit_, ready_);
  replySnapshot(meta, incoming_.isActive() ? SnapshotProgress::Partial : SnapshotProgress::UpToDate);
}

void Raft::on(const SnapshotStoreFailed& event) {
  if (!incoming_.noteFailed(event)) return;
  replySnapshot(incoming_.meta(), SnapshotProgress::Failed);
  incoming_.abort(ready_);
}

void Raft::on(const SnapshotStored& event) {
  const std::optional<SnapshotMeta> meta = incoming_.noteStored(event);
  if (!meta) return;
  installSnapshot(*meta);
  replySnapshot(*meta, SnapshotProgress::UpToDate);
  checkRepaired();
}

// The store did the same in its commit: it keeps a log that contains the snapshot's last entry, else drops it
// whole.
void Raft::installSnapshot(const SnapshotMeta& meta) {
  if (!log_.matches(meta.index, meta.term)) {
    ensure(meta.index > commit_, "CommittedEntriesNeverChange",
           [&] { return "snapshot " + std::to_string(meta.index.value) + " contradicts a committed entry"; });
    log_.resetTo(meta.index, meta.term);
    durability_.resetTo(meta.index);
    configurations_.reset(meta.configurationIndex, meta.configuration);
    acks_.resetTo(meta.index);
    configurationChanged();
  }
  snapshots_.adopt(meta);
  acks_.verifyUpTo(meta.index);
  if (apply_.handedOut() < meta.index) apply_.restore(meta, ready_);
  if (commit_ < meta.index) {
    commit_ = meta.index;
    if (configuration().isRemoved(self_) && configurations_.latestIndex() <= commit_) becomeRemoved();
  }
}

void Raft::on(const SnapshotRestored& event) {
  if (!apply_.isRestoring() || event.index != snapshots_.newest().index) return;
  apply_.noteRestored(event.index);
  resolveApplied();
}

}  // namespace clusterkit::raft
