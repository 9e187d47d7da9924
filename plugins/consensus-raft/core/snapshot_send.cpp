// Own snapshots: asking for them, cutting the log behind them, and sending them to followers that are too far
// behind (chapter 5). Chunks go one at a time; every answer names the offset to go on from.
#include <algorithm>
#include <utility>

#include "invariant.hpp"
#include "raft.hpp"

namespace clusterkit::raft {
namespace {

constexpr int retryAfterTimeouts = 10;  // a snapshot that could not be written is asked for again after this
constexpr int mostDoublings = 5;        // of the time until a chunk is sent once more

}  // namespace

void Raft::maybeTakeSnapshot() {
  // Exactly this index: nothing may be on its way to the state machine.
  if (takingSnapshot_ || restoring_ || incoming_ || handedOut_ != applied_ || now_ < snapshotRetryAt_) return;
  snapshotAwaitsDisk_ = false;
  if (applied_ <= snapshot_.index) return;
  const std::uint64_t entries = applied_.value - snapshot_.index.value;
  const bool doubted = snapshot_.index && snapshot_.index == doubted_;
  // Asked on every event, and nearly always this is the answer: the whole log is smaller than each limit.
  const auto limits = snapshotSchedule_.limits(options_);
  const std::uint64_t least = std::min(limits.bytes, options_.maxLogBytes / 4 * 3);
  if (entries < limits.entries && log_.bytes() < least && !doubted && !shedsLog_) return;
  const std::uint64_t bytes = log_.bytesAfter(snapshot_.index) - log_.bytesAfter(applied_);
  // Before a full log refuses proposals, if a snapshot makes room worth speaking of.
  const bool crowded = log_.bytes() >= options_.maxLogBytes / 4 * 3 && bytes >= options_.maxLogBytes / 8;
  if (entries < limits.entries && bytes < limits.bytes && !crowded && !doubted && !shedsLog_) return;
  // A store drops its whole log for a snapshot that the log does not reach.
  snapshotAwaitsDisk_ = applied_ > durability_.durableIndex();
  if (snapshotAwaitsDisk_) return;
  const auto& item = configurations_.asOf(applied_);
  takingSnapshot_ = true;
  SnapshotMeta meta;
  meta.index = applied_;
  meta.term = *log_.termAt(applied_);
  meta.configuration = item.configuration;
  meta.configurationIndex = item.index;
  ready_.takeSnapshot = std::move(meta);
}

void Raft::on(const SnapshotNotWritten&) {
  takingSnapshot_ = false;
  snapshotRetryAt_ = now_ + retryAfterTimeouts * options_.electionTimeout;
}

void Raft::on(const SnapshotWritten& event) {
  takingSnapshot_ = false;
  if (event.meta.index <= snapshot_.index) return;  // one from the leader came first
  ensure(event.meta.index <= applied_, "SnapshotOfAppliedStateOnly", [&] {
    return "snapshot " + std::to_string(event.meta.index.value) + ", applied " +
           std::to_string(applied_.value);
  });
  const auto& item = configurations_.asOf(event.meta.index);
  snapshot_ = event.meta;
  snapshotSchedule_.note(snapshot_.totalSize);
  snapshot_.term = *log_.termAt(event.meta.index);
  snapshot_.configuration = item.configuration;
  snapshot_.configurationIndex = item.index;
  compactLog();
  shedsLog_ = false;
}

// The limits of the log are made for throughput. Once the writes have ended, the log is only a second copy of
// the state, unless a follower is still being sent it.
void Raft::tickRestingLog() {
  if (!snapshotSchedule_.findsLargeLogAtRest(now_, log_.bytes(), options_) || restoring_ || incoming_) return;
  const std::uint64_t kept = snapshotSchedule_.restingBytes(options_) / 2;
  const auto catchesUp = [&](const auto& item) {
    return log_.bytesAfter(item.second.matchIndex) > kept &&
           now_ - item.second.lastContact < retryAfterTimeouts * options_.electionTimeout;
  };
  if (log_.bytesAfter(applied_) > kept || (isLeader() && std::ranges::any_of(leading()->progress, catchesUp)))
    return;
  shedsLog_ = true;
  compactLog();
  shedsLog_ = log_.bytesAfter(snapshot_.index) > kept;
}

// Some entries stay for followers that are a little late, unless they are large. And all that a follower who
// is being sent an older snapshot will need next, also once it has it, up to half of the log's limit: without them
// it would be sent the next snapshot, and if that takes as long, the one after it, for ever.
void Raft::compactLog() {
  const LogIndex newest = snapshot_.index;
  const auto bytesFrom = [&](LogIndex index) { return log_.bytesAfter(index) - log_.bytesAfter(newest); };
  LogIndex to{newest.value - std::min(newest.value, options_.trailingEntries)};
  if (bytesFrom(to) > options_.snapshotBytes) to = newest;
  if (shedsLog_ && bytesFrom(to) > snapshotSchedule_.restingBytes(options_) / 2) to = newest;
  const auto catchesUp = [this](const Progress& progress) {
    return progress.hadSnapshot && progress.matchIndex >= log_.baseIndex() &&
           now_ - progress.lastContact < retryAfterTimeouts * options_.electionTimeout;
  };
  if (const LeaderState* leader = leading()) {
    for (const auto& [member, progress] : leader->progress) {
      const LogIndex wanted = progress.snapshot     ? progress.snapshot->meta.index
                              : catchesUp(progress) ? progress.matchIndex
                                                    : to;
      if (wanted < to && bytesFrom(wanted) <= options_.maxLogBytes / 2) to = wanted;
    }
  }
  if (to <= log_.baseIndex()) return;
  log_.compactTo(to);
  configurations_.compactTo(to);
  ready_.compactTo = to;
}

void Raft::beginSnapshot(MemberId member, Progress& progress) {
  ensure(snapshot_.index >= log_.baseIndex() && snapshot_.index, "CompactedLogHasASnapshot",
         [&] { return "base " + std::to_string(log_.baseIndex().value); });
  progress.becomeProbe(progress.nextIndex);
  progress.state = ProgressState::Snapshot;
  progress.snapshot = OutgoingSnapshot{snapshot_, 0, OutgoingSnapshot::Wait::Read, now_};
  leading()->sendsSnapshots = true;
  readChunk(member, *progress.snapshot);
}

void Raft::readChunk(MemberId member, OutgoingSnapshot& snapshot) {
  snapshot.wait = OutgoingSnapshot::Wait::Read;
  snapshot.since = now_;
  ready_.snapshotReads.push_back({member, snapshot.meta.index, snapshot.offset, options_.snapshotChunkBytes});
}

void Raft::on(const SnapshotBytesRead& event) {
  Progress* progress = follower(event.to);
  if (progress == nullptr || !progress->snapshot || progress->snapshot->wait != OutgoingSnapshot::Wait::Read)
    return;
  OutgoingSnapshot& outgoing = *progress->snapshot;
  if (event.meta.index < outgoing.meta.index) return;  // of an earlier request
  if (event.meta.index > outgoing.meta.index) outgoing.offset = 0;
  const SnapshotMeta known = std::exchange(outgoing.meta, event.meta);
  if (event.meta.index == known.index) {
    outgoing.meta.configuration = known.configuration;
    outgoing.meta.configurationIndex = known.configurationIndex;
    outgoing.meta.term = known.term;
  }
  if (event.offset != outgoing.offset) {
    readChunk(event.to, outgoing);
    return;
  }
  outgoing.wait = OutgoingSnapshot::Wait::Reply;
  outgoing.since = now_;
  send(event.to, SnapshotChunk{outgoing.meta, outgoing.offset, event.bytes});
}

void Raft::on(const SnapshotReadFailed& event) {
  Progress* progress = follower(event.to);
  if (progress == nullptr || !progress->snapshot) return;
  progress->snapshot->wait = OutgoingSnapshot::Wait::Retry;
  progress->snapshot->repeats = 0;
  progress->snapshot->since = now_;
  if (event.fault == SnapshotFault::Content)
    doubtSnapshot(progress->snapshot->meta.index, Alarm::SnapshotUnreadable);
}

// A lost chunk or answer: the same bytes again, each time later, because on a slow link it is not lost and
// the copy stands in line behind it. After a failure the newest snapshot, for the one before may be what was
// wrong.
void Raft::tickSnapshots() {
  LeaderState* leader = leading();
  if (leader == nullptr || !leader->sendsSnapshots) return;
  leader->sendsSnapshots = isSendingSnapshot();
  for (auto& [member, progress] : leader->progress) {
    if (!progress.snapshot || progress.snapshot->wait == OutgoingSnapshot::Wait::Read) continue;
    OutgoingSnapshot& outgoing = *progress.snapshot;
    if (now_ - outgoing.since < options_.electionTimeout * (1 << outgoing.repeats) || isAbsent(progress))
      continue;
    if (outgoing.wait == OutgoingSnapshot::Wait::Reply)
      outgoing.repeats = std::min(outgoing.repeats + 1, mostDoublings);
    if (outgoing.wait == OutgoingSnapshot::Wait::Retry && outgoing.meta.index < snapshot_.index) {
      outgoing.meta = snapshot_;
      outgoing.offset = 0;
    }
    readChunk(member, outgoing);
  }
}

void Raft::on(MemberId from, const SnapshotReply& reply, const Message&) {
  Progress* progress = follower(from);
  if (progress == nullptr || !progress->snapshot || reply.index != progress->snapshot->meta.index) return;
  OutgoingSnapshot& outgoing = *progress->snapshot;
  switch (reply.progress) {
    case SnapshotProgress::UpToDate: finishSnapshotTo(*progress, reply); break;
    case SnapshotProgress::Failed:
      outgoing.offset = 0;
      outgoing.repeats = 0;
      outgoing.wait = OutgoingSnapshot::Wait::Retry;
      outgoing.since = now_;
      if (reply.nextOffset > 0 && reply.nextOffset >= outgoing.meta.totalSize)
        doubtSnapshot(outgoing.meta.index, Alarm::SnapshotRefused);
      return;
    case SnapshotProgress::Partial:
      if (outgoing.wait != OutgoingSnapshot::Wait::Reply || reply.nextOffset == outgoing.offset) return;
      // A late copy of an answer asks for less than the newest one. Only when a chunk stays without an answer, the
      // follower may have begun anew; else each copy would call for a chunk of its own, and those for more.
      if (reply.nextOffset < outgoing.offset && outgoing.repeats == 0) return;
      if (reply.nextOffset > outgoing.meta.totalSize) {
        ++counters_.impossible;
        return;
      }
      outgoing.offset = reply.nextOffset;
      outgoing.repeats = 0;
      readChunk(from, outgoing);
      return;
  }
  leaderCommit();
  if (Progress* still = follower(from)) replicateTo(from, *still, Hint::Always);
}

// It arrived whole and was refused, so it may be damaged on this disk, where the next start would find that
// out; or the store has just found it out. Only a newer one lets the follower in; without other work a no-op
// makes room for it. A disk that spoils every one is not asked for the next at once.
void Raft::doubtSnapshot(LogIndex index, Alarm why) {
  if (index != snapshot_.index || index == doubted_ || now_ < doubtAgainAt_) return;
  doubted_ = index;
  doubtAgainAt_ = now_ + retryAfterTimeouts * options_.electionTimeout;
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
