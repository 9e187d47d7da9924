// Knows this node's newest snapshot, and decides when the next one is taken and how far the log is compacted.
// One snapshot is taken at a time, and only of durable entries. A failed one is retried after ten election
// timeouts. A compaction index never exceeds the newest snapshot, and the caller does the compaction. The
// object lives as long as the node, and is for one thread at a time.
#pragma once

#include "configuration_history.hpp"
#include "log.hpp"
#include "progress.hpp"
#include "ready.hpp"
#include "snapshot_schedule.hpp"

namespace clusterkit::raft {

class LocalSnapshots {
 public:
  explicit LocalSnapshots(const Options& options) : options_(options) {}

  const SnapshotMeta& newest() const { return newest_; }
  // Records a snapshot that was found at startup or received from a leader.
  void adopt(SnapshotMeta meta);

  // Sets Ready::takeSnapshot if a snapshot is due. The state machine must be exactly at `applied`.
  void takeIfDue(MonotonicTime now, const Log& log, const ConfigurationHistory& configurations,
                 LogIndex applied, LogIndex durable, Ready& ready);
  // Returns whether a snapshot is due, but applied entries are not yet durable on this node.
  bool awaitsDisk() const { return awaitsDisk_; }
  // Cancels a request that was made in the current step.
  void withdraw(Ready& ready);
  void noteNotWritten(MonotonicTime now);
  // Returns the compaction index, or 0. A snapshot that is newer than newest() must end in `log`.
  LogIndex noteWritten(MonotonicTime now, const SnapshotMeta& meta, const Log& log,
                       const ConfigurationHistory& configurations, const Followers& followers);

  // Records that a snapshot may be corrupt. Returns true if that makes a new one due, which happens at most
  // once in ten election timeouts, because the disk may corrupt every snapshot.
  bool doubt(MonotonicTime now, LogIndex index);

  // Call this with every tick, and shedLog() after true.
  bool findsLargeLogAtRest(MonotonicTime now, const Log& log) {
    return schedule_.findsLargeLogAtRest(now, log.bytes(), options_);
  }
  // Returns the compaction index, or 0. If the log is still large after that, a snapshot becomes due.
  LogIndex shedLog(MonotonicTime now, const Log& log, LogIndex applied, const Followers& followers);

 private:
  bool isDue(const Log& log, LogIndex applied) const;
  LogIndex compactionIndex(MonotonicTime now, const Log& log, const Followers& followers) const;

  Options options_;
  SnapshotMeta newest_;
  SnapshotSchedule schedule_;
  bool taking_ = false;
  bool awaitsDisk_ = false;
  bool shedsLog_ = false;  // A large log is at rest, so a snapshot is due whatever the limits say.
  MonotonicTime retryAt_;
  LogIndex doubted_;
  MonotonicTime doubtAgainAt_;
};

}  // namespace clusterkit::raft
