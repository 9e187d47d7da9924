// Own snapshots: asking for them, cutting the log behind them, and sending them to followers that are too far
// behind (chapter 5). Chunks go one at a time; every answer names the offset to go on from.
#include <algorithm>
#include <utility>

#include "invariant.hpp"
#include "raft.hpp"

namespace clusterkit::raft {
namespace {

const Followers& followersOf(const LeaderState* leader) {
  static const Followers none;
  return leader != nullptr ? leader->progress : none;
}

}  // namespace

void Raft::maybeTakeSnapshot() {
  if (!apply_.isIdle() || incoming_.isActive()) return;
  snapshots_.takeIfDue(now_, log_, configurations_, apply_.applied(), durability_.durableIndex(), ready_);
}

void Raft::on(const SnapshotNotWritten&) { snapshots_.noteNotWritten(now_); }

void Raft::on(const SnapshotWritten& event) {
  // A snapshot from the leader may have come first.
  ensure(event.meta.index <= std::max(apply_.applied(), snapshots_.newest().index),
         "SnapshotOfAppliedStateOnly", [&] {
           return "snapshot " + std::to_string(event.meta.index.value) + ", applied " +
                  std::to_string(apply_.applied().value);
         });
  compactLog(snapshots_.noteWritten(now_, event.meta, log_, configurations_, followersOf(leading())));
}

void Raft::tickRestingLog() {
  if (!snapshots_.findsLargeLogAtRest(now_, log_) || apply_.isRestoring() || incoming_.isActive()) return;
  compactLog(snapshots_.shedLog(now_, log_, apply_.applied(), followersOf(leading())));
}

void Raft::compactLog(LogIndex to) {
  if (to <= log_.baseIndex()) return;
  log_.compactTo(to);
  configurations_.compactTo(to);
  ready_.compactTo = to;
}

void Raft::beginSnapshot(MemberId member, Progress& progress) {
  ensure(snapshots_.newest().index >= log_.baseIndex() && snapshots_.newest().index,
         "CompactedLogHasASnapshot", [&] { return "base " + std::to_string(log_.baseIndex().value); });
  progress.becomeProbe(progress.nextIndex);
  progress.state = ProgressState::Snapshot;
  progress.snapshot.emplace(options_, member, snapshots_.newest()).read(now_, ready_);
  leading()->sendsSnapshots = true;
}

void Raft::on(const SnapshotBytesRead& event) {
  Progress* progress = follower(event.to);
  if (progress == nullptr || !progress->snapshot) return;
  OutgoingSnapshot& outgoing = *progress->snapshot;
  if (outgoing.noteRead(now_, event, ready_))
    send(event.to, SnapshotChunk{outgoing.meta, outgoing.offset, event.bytes});
}

void Raft::on(const SnapshotReadFailed& event) {
  Progress* progress = follower(event.to);
  if (progress == nullptr || !progress->snapshot) return;
  progress->snapshot->noteReadFailed(now_);
  if (event.fault == SnapshotFault::Content)
    doubtSnapshot(progress->snapshot->meta.index, Alarm::SnapshotUnreadable);
}

void Raft::tickSnapshots() {
  LeaderState* leader = leading();
  if (leader == nullptr || !leader->sendsSnapshots) return;
  leader->sendsSnapshots = isSendingSnapshot();
  for (auto& [member, progress] : leader->progress) {
    if (progress.snapshot && !progress.isAbsent(now_, options_))
      progress.snapshot->tick(now_, snapshots_.newest(), ready_);
  }
}

void Raft::on(MemberId from, const SnapshotReply& reply, const Message&) {
  Progress* progress = follower(from);
  if (progress == nullptr || !progress->snapshot || reply.index != progress->snapshot->meta.index) return;
  OutgoingSnapshot& outgoing = *progress->snapshot;
  switch (reply.progress) {
    case SnapshotProgress::UpToDate: finishSnapshotTo(*progress, reply); break;
    case SnapshotProgress::Failed:
      if (outgoing.noteFailed(now_, reply.nextOffset))
        doubtSnapshot(outgoing.meta.index, Alarm::SnapshotRefused);
      return;
    case SnapshotProgress::Partial:
      if (!outgoing.notePartial(now_, reply.nextOffset, ready_)) ++counters_.impossible;
      return;
  }
  leaderCommit();
  if (Progress* still = follower(from)) replicateTo(from, *still, Hint::Always);
}

// It arrived whole and was refused, so it may be damaged on this disk, where the next start would find that
// out; or the store has just found it out. Only a newer one lets the follower in; without other work a no-op
// makes room for it.
void Raft::doubtSnapshot(LogIndex index, Alarm why) {
  if (!snapshots_.doubt(now_, index)) return;
  ready_.alarms.push_back(why);
  if (log_.lastIndex() == index) appendOwn(NoOp{});
  broadcast();
  maybeTakeSnapshot();
}

void Raft::finishSnapshotTo(Progress& progress, const SnapshotReply& reply) {
  if (reply.match > log_.lastIndex()) {
    ++counters_.impossible;
    return;
  }
  const LogIndex agreed = std::max(reply.index, reply.match);
  progress.matchIndex = std::max(progress.matchIndex, reply.match);
  progress.becomeProbe(next(agreed));
  progress.hadSnapshot = true;
}

bool Raft::isSendingSnapshot() const {
  const LeaderState* leader = leading();
  return leader != nullptr && leader->sendsSnapshots &&
         std::any_of(leader->progress.begin(), leader->progress.end(),
                     [](const auto& item) { return item.second.snapshot.has_value(); });
}

}  // namespace clusterkit::raft
