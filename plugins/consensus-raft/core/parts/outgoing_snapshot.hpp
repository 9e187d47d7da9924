// Sends a snapshot to one follower. One chunk at a time is read from the storage plugin, sent, and confirmed
// with the offset to continue from. Lost chunks and failures are retried without limit, and late or repeated
// events are ignored. It lives in the follower's Progress until the follower no longer needs a snapshot, and
// is for one thread at a time.
#pragma once

#include "events.hpp"
#include "options.hpp"
#include "ready.hpp"

namespace clusterkit::raft {

class OutgoingSnapshot {
 public:
  // Call read() next.
  OutgoingSnapshot(const Options& options, MemberId to, SnapshotMeta snapshot);

  // Asks the storage plugin for the chunk at `offset`.
  void read(MonotonicTime now, Ready& ready);
  // Returns true if the caller must send the event's bytes, as the chunk of `meta` at `offset`.
  bool noteRead(MonotonicTime now, const SnapshotBytesRead& event, Ready& ready);
  void noteReadFailed(MonotonicTime now) { retryLater(now); }

  // Continues where the follower asks. Returns false if that is beyond the end of the snapshot.
  bool notePartial(MonotonicTime now, std::uint64_t nextOffset, Ready& ready);
  // Starts again after a timeout. Returns true if the follower has refused the complete snapshot.
  bool noteFailed(MonotonicTime now, std::uint64_t received);
  void noteReconnected(MonotonicTime now, Ready& ready);
  // Repeats an overdue chunk. After a failure it switches to `newest`, because the older one may be corrupt.
  void tick(MonotonicTime now, const SnapshotMeta& newest, Ready& ready);

  // These name the chunk that is being read or is in flight. Only this class changes them.
  SnapshotMeta meta;
  std::uint64_t offset = 0;

 private:
  enum class Wait : std::uint8_t { Read, Reply, Retry };

  void retryLater(MonotonicTime now);

  MemberId to_;
  std::uint64_t chunkBytes_;
  Duration timeout_;
  Wait wait_ = Wait::Read;
  MonotonicTime since_;
  int repeats_ = 0;  // The current chunk was sent again this many times.
};

}  // namespace clusterkit::raft
