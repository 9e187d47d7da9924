#include "parts/incoming_snapshot.hpp"

#include <utility>

namespace clusterkit::raft {
namespace {

bool isSame(const SnapshotMeta& a, const SnapshotMeta& b) {
  return a.index == b.index && a.term == b.term && a.totalSize == b.totalSize && a.checksum == b.checksum;
}

}  // namespace

bool IncomingSnapshot::receive(const SnapshotChunk& chunk, Term term, Ready& ready) {
  if (!isActive() || !isSame(meta_, chunk.meta)) {
    // One leader's snapshots only get newer, so this is a late chunk. A new leader may have an older one.
    if (isActive() && sentIn_ == term && chunk.meta.index < meta_.index) return true;
    phase_ = Phase::Waiting;
    reception_ = ReceptionId{reception_.value + 1};
    meta_ = chunk.meta;
    written_ = 0;
    ready.snapshotSteps.push_back(BeginSnapshot{reception_, meta_});
  }
  sentIn_ = term;
  if (phase_ == Phase::Writing) return true;
  if (chunk.offset != written_ || (chunk.bytes.size() == 0 && meta_.totalSize > 0)) return false;
  phase_ = Phase::Writing;
  ready.snapshotSteps.push_back(WriteSnapshot{reception_, chunk.offset, chunk.bytes});
  return true;
}

bool IncomingSnapshot::noteWritten(const SnapshotChunkWritten& event) {
  if (phase_ != Phase::Writing || event.reception != reception_) return false;
  written_ = event.nextOffset;
  phase_ = written_ >= meta_.totalSize ? Phase::Complete : Phase::Waiting;
  return true;
}

void IncomingSnapshot::commitIfComplete(Ready& ready) {
  if (phase_ != Phase::Complete) return;
  phase_ = Phase::Committing;
  ready.snapshotSteps.push_back(CommitSnapshot{reception_});
}

std::optional<SnapshotMeta> IncomingSnapshot::noteStored(const SnapshotStored& event) {
  if (phase_ != Phase::Committing || event.reception != reception_) return std::nullopt;
  return end();
}

bool IncomingSnapshot::noteFailed(const SnapshotStoreFailed& event) {
  if (!isActive() || event.reception != reception_) return false;
  // A failure at the full size makes the leader doubt its snapshot, which is right only for wrong bytes.
  if (event.fault == SnapshotFault::Store) written_ = 0;
  return true;
}

void IncomingSnapshot::abort(Ready& ready) {
  if (!isActive()) return;
  end();
  ready.snapshotSteps.emplace_back(std::in_place_type<AbortSnapshot>);
}

SnapshotMeta IncomingSnapshot::end() {
  phase_ = Phase::None;
  written_ = 0;
  return std::exchange(meta_, {});
}

}  // namespace clusterkit::raft
