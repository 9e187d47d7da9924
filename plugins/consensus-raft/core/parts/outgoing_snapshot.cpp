#include "parts/outgoing_snapshot.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit::raft {

OutgoingSnapshot::OutgoingSnapshot(const Options& options, MemberId to, SnapshotMeta snapshot)
    : meta(std::move(snapshot)),
      to_(to),
      chunkBytes_(options.snapshotChunkBytes),
      timeout_(options.electionTimeout) {}

void OutgoingSnapshot::read(MonotonicTime now, Ready& ready) {
  wait_ = Wait::Read;
  since_ = now;
  ready.snapshotReads.push_back({to_, meta.index, offset, chunkBytes_});
}

bool OutgoingSnapshot::noteRead(MonotonicTime now, const SnapshotBytesRead& event, Ready& ready) {
  if (wait_ != Wait::Read || event.meta.index < meta.index) return false;  // An earlier request caused it.
  if (event.meta.index > meta.index) {
    meta = event.meta;
    offset = 0;
  } else {
    meta.totalSize = event.meta.totalSize;
    meta.checksum = event.meta.checksum;
  }
  if (event.offset != offset) {
    read(now, ready);
    return false;
  }
  wait_ = Wait::Reply;
  since_ = now;
  return true;
}

bool OutgoingSnapshot::notePartial(MonotonicTime now, std::uint64_t nextOffset, Ready& ready) {
  if (wait_ != Wait::Reply || nextOffset == offset) return true;
  // A late duplicate of a response asks for a lower offset. The follower can have started again only if a
  // chunk got no response. Without this rule, each duplicate would cause a chunk, and that chunk more.
  if (nextOffset < offset && repeats_ == 0) return true;
  if (nextOffset > meta.totalSize) return false;
  offset = nextOffset;
  repeats_ = 0;
  read(now, ready);
  return true;
}

bool OutgoingSnapshot::noteFailed(MonotonicTime now, std::uint64_t received) {
  offset = 0;
  retryLater(now);
  return received > 0 && received >= meta.totalSize;
}

void OutgoingSnapshot::noteReconnected(MonotonicTime now, Ready& ready) {
  if (wait_ != Wait::Reply) return;
  repeats_ = 0;  // Nobody was there to respond, so the backoff says nothing about the link.
  read(now, ready);
}

// The wait doubles, because on a slow link the chunk is not lost, and each duplicate queues behind it.
void OutgoingSnapshot::tick(MonotonicTime now, const SnapshotMeta& newest, Ready& ready) {
  constexpr int kMaxDoublings = 5;
  if (wait_ == Wait::Read || now - since_ < timeout_ * (1 << repeats_)) return;
  if (wait_ == Wait::Reply) repeats_ = std::min(repeats_ + 1, kMaxDoublings);
  if (wait_ == Wait::Retry && meta.index < newest.index) {
    meta = newest;
    offset = 0;
  }
  read(now, ready);
}

void OutgoingSnapshot::retryLater(MonotonicTime now) {
  wait_ = Wait::Retry;
  repeats_ = 0;
  since_ = now;
}

}  // namespace clusterkit::raft
