#include "parts/local_snapshots.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit::raft {
namespace {

constexpr int kRetryAfterTimeouts = 10;

SnapshotMeta snapshotAt(LogIndex index, const Log& log, const ConfigurationHistory& configurations) {
  const auto& item = configurations.asOf(index);
  return SnapshotMeta{index, log.at(index).term, item.configuration, item.index};
}

}  // namespace

void LocalSnapshots::adopt(SnapshotMeta meta) {
  newest_ = std::move(meta);
  schedule_.resume(newest_.totalSize);
}

void LocalSnapshots::takeIfDue(MonotonicTime now, const Log& log, const ConfigurationHistory& configurations,
                               LogIndex applied, LogIndex durable, Ready& ready) {
  if (taking_ || now < retryAt_) return;
  const bool due = isDue(log, applied);
  // A storage plugin drops its whole log for a snapshot that the log does not reach.
  awaitsDisk_ = due && applied > durable;
  if (!due || awaitsDisk_) return;
  taking_ = true;
  ready.takeSnapshot = snapshotAt(applied, log, configurations);
}

bool LocalSnapshots::isDue(const Log& log, LogIndex applied) const {
  if (applied <= newest_.index) return false;
  if (shedsLog_ || (newest_.index && newest_.index == doubted_)) return true;
  const auto limits = schedule_.limits(options_);
  if (applied.value - newest_.index.value >= limits.entries) return true;
  const bool nearlyFull = log.bytes() >= options_.maxLogBytes / 4 * 3;
  if (log.bytes() < limits.bytes && !nearlyFull) return false;  // Nearly every event ends here.
  const std::uint64_t bytes = log.bytesAfter(newest_.index) - log.bytesAfter(applied);
  // A full log would refuse proposals, so a snapshot comes early if it frees enough.
  return bytes >= limits.bytes || (nearlyFull && bytes >= options_.maxLogBytes / 8);
}

void LocalSnapshots::withdraw(Ready& ready) {
  if (std::exchange(ready.takeSnapshot, std::nullopt)) taking_ = false;
}

void LocalSnapshots::noteNotWritten(MonotonicTime now) {
  taking_ = false;
  retryAt_ = now + kRetryAfterTimeouts * options_.electionTimeout;
}

LogIndex LocalSnapshots::noteWritten(MonotonicTime now, const SnapshotMeta& meta, const Log& log,
                                     const ConfigurationHistory& configurations, const Followers& followers) {
  taking_ = false;
  if (meta.index <= newest_.index) return {};  // A snapshot from the leader came first.
  newest_ = snapshotAt(meta.index, log, configurations);
  newest_.totalSize = meta.totalSize;
  newest_.checksum = meta.checksum;
  schedule_.note(meta.totalSize);
  const LogIndex to = compactionIndex(now, log, followers);
  shedsLog_ = false;
  return to;
}

bool LocalSnapshots::doubt(MonotonicTime now, LogIndex index) {
  if (index != newest_.index || index == doubted_ || now < doubtAgainAt_) return false;
  doubted_ = index;
  doubtAgainAt_ = now + kRetryAfterTimeouts * options_.electionTimeout;
  return true;
}

// The limits of the log are made for throughput. Once the writes have ended, the log is only a second copy of
// the state, so it is compacted early (the plugin's README.md, "Snapshot thresholds"). That waits while much
// of it is still needed: by the state machine, or by a follower that is being sent it.
LogIndex LocalSnapshots::shedLog(MonotonicTime now, const Log& log, LogIndex applied,
                                 const Followers& followers) {
  const std::uint64_t keptBytes = schedule_.restingBytes(options_) / 2;
  const auto catchesUp = [&](const auto& item) {
    return log.bytesAfter(item.second.matchIndex) > keptBytes && !item.second.isAbsent(now, options_);
  };
  if (log.bytesAfter(applied) > keptBytes || std::ranges::any_of(followers, catchesUp)) return {};
  shedsLog_ = true;  // This makes compactionIndex() keep less.
  const LogIndex to = compactionIndex(now, log, followers);
  // Entries after the newest snapshot can be dropped only after another one, which the flag makes due.
  shedsLog_ = log.bytesAfter(newest_.index) > keptBytes;
  return to;
}

// Returns the last index to drop. The newest snapshot covers all entries up to it, so the choice only decides
// which followers can catch up from the log (the plugin's README.md, "Snapshot thresholds").
LogIndex LocalSnapshots::compactionIndex(MonotonicTime now, const Log& log,
                                         const Followers& followers) const {
  const LogIndex snapshot = newest_.index;
  const auto bytesKeptAfter = [&](LogIndex index) {
    return log.bytesAfter(index) - log.bytesAfter(snapshot);
  };

  // Some trailing entries stay for followers that are a little late, unless they are large.
  LogIndex to{snapshot.value - std::min(snapshot.value, options_.trailingEntries)};
  const std::uint64_t trailingBytes = bytesKeptAfter(to);
  const bool areTooLarge = trailingBytes > options_.snapshotBytes;
  const bool areTooLargeAtRest = shedsLog_ && trailingBytes > schedule_.restingBytes(options_) / 2;
  if (areTooLarge || areTooLargeAtRest) to = snapshot;

  // So do the entries that a follower needs after an older snapshot, up to half of the log's limit. Without
  // them it would be sent the next snapshot, and if that takes as long, it would never catch up.
  const auto keepAfter = [&](LogIndex index) {
    if (index < to && bytesKeptAfter(index) <= options_.maxLogBytes / 2) to = index;
  };
  for (const auto& [member, p] : followers) {
    const bool catchesUpAfterSnapshot =
        p.hadSnapshot && p.matchIndex >= log.baseIndex() && !p.isAbsent(now, options_);
    if (p.snapshot)
      keepAfter(p.snapshot->meta.index);  // The follower is still receiving that snapshot.
    else if (catchesUpAfterSnapshot)
      keepAfter(p.matchIndex);
  }
  return to;
}

}  // namespace clusterkit::raft
