// Receives one snapshot at a time from a leader, and turns its chunks into Ready::snapshotSteps. Chunks are
// written in order, one at a time. Each reception has its own id, because two leaders may send different
// snapshots of one index. The note functions ignore events of an earlier reception, and then return false or
// nothing. The caller responds to the leader, and installs the stored snapshot. The object lives as long as
// the node, and is for one thread at a time.
#pragma once

#include <optional>

#include "events.hpp"
#include "ready.hpp"

namespace clusterkit::raft {

class IncomingSnapshot {
 public:
  bool isActive() const { return phase_ != Phase::None; }
  // Returns whether all bytes are written. The caller must then neither append to its log nor campaign.
  bool replacesLog() const { return phase_ >= Phase::Complete; }
  const SnapshotMeta& meta() const { return meta_; }
  std::uint64_t written() const { return written_; }  // Returns 0 unless a reception is active.

  // Takes a chunk from the leader of `term`, and must not be called while replacesLog(). Returns false if the
  // leader must be told to continue at written().
  bool receive(const SnapshotChunk& chunk, Term term, Ready& ready);
  bool noteWritten(const SnapshotChunkWritten& event);
  void commitIfComplete(Ready& ready);
  // Ends the reception, and returns the snapshot to install.
  std::optional<SnapshotMeta> noteStored(const SnapshotStored& event);
  // After true, the caller reports written() to the leader and calls abort().
  bool noteFailed(const SnapshotStoreFailed& event);

  // Aborts a snapshot that the committed log has reached, unless a write is in flight. Nobody might send its
  // rest, and a node takes no snapshot of its own during a reception.
  void abortIfOvertaken(LogIndex commit, Ready& ready) {
    if (phase_ == Phase::Waiting && meta_.index <= commit) abort(ready);
  }
  void abort(Ready& ready);

 private:
  enum class Phase : std::uint8_t {
    None,
    Waiting,     // The next chunk has not arrived.
    Writing,     // A chunk is being written.
    Complete,    // The log's own writes must finish first.
    Committing,  // The storage plugin replaces its snapshot, and its log unless that matches.
  };

  SnapshotMeta end();

  Phase phase_ = Phase::None;
  ReceptionId reception_;
  SnapshotMeta meta_;
  Term sentIn_;
  std::uint64_t written_ = 0;
};

}  // namespace clusterkit::raft
