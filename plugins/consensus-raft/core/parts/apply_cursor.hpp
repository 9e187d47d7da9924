// Tracks how far the state machine has come: which entries it was handed, which it has applied, and whether
// it is restoring a snapshot. Each entry is handed out once and in order, and none during a restore.
// applied() never exceeds handedOut(). It lives as long as the node, and is for one thread at a time.
#pragma once

#include <algorithm>

#include "invariant.hpp"
#include "log.hpp"
#include "ready.hpp"

namespace clusterkit::raft {

class ApplyCursor {
 public:
  ApplyCursor() = default;
  explicit ApplyCursor(LogIndex start) : handedOut_(start), applied_(start) {}

  LogIndex handedOut() const { return handedOut_; }
  LogIndex applied() const { return applied_; }
  bool isRestoring() const { return restoring_; }
  // Returns whether the state machine is exactly at applied(), with nothing on its way there.
  bool isIdle() const { return !restoring_ && handedOut_ == applied_; }
  bool hasReached(LogIndex index) const { return applied_ >= index && !restoring_; }

  // Hands out entries up to `limit`, until about `maxBytes` wait to be applied. Call it once per step.
  void handOut(const Log& log, LogIndex limit, std::uint64_t maxBytes, Ready& ready) {
    if (restoring_ || handedOut_ >= limit) return;
    const std::uint64_t out = log.bytesAfter(applied_) - log.bytesAfter(handedOut_);
    if (handedOut_ > applied_ && out >= maxBytes) return;
    ready.committed = log.slice(next(handedOut_), limit, maxBytes - std::min(out, maxBytes));
    handedOut_ = ready.committed.back().index;
  }

  // Returns false for a late report about entries that a snapshot has replaced. Throws InvariantBroken for
  // an entry that was not handed out.
  bool noteApplied(LogIndex index) {
    if (restoring_ || index <= applied_) return false;
    ensure(index <= handedOut_, "OnlyCommittedEntriesAreApplied", [&] {
      return "applied " + std::to_string(index.value) + ", handed out " + std::to_string(handedOut_.value);
    });
    applied_ = index;
    return true;
  }

  void restore(const SnapshotMeta& snapshot, Ready& ready) {
    restoring_ = true;
    handedOut_ = snapshot.index;
    ready.restore = snapshot;
  }

  void noteRestored(LogIndex index) {
    restoring_ = false;
    applied_ = index;
  }

 private:
  LogIndex handedOut_, applied_;
  bool restoring_ = false;
};

}  // namespace clusterkit::raft
