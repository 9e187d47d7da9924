// Chooses which pending moves of a rebalance begin next, and keeps log entries small.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "cluster/model/state.hpp"
#include "controller/probes/sink_pacer.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit {

// One log entry begins, or times out, at most this many moves.
inline constexpr std::size_t kMaxMovesPerEntry = 256;

// Returns whether an offline partition stays with its owners until one returns. This is so with copy hooks,
// unless a new owner may take over without the data.
bool waitsForOwners(const ClusterState& state);

// Changes a planned move for copy hooks. It releases its last old owner, which the handoff keeps long enough,
// and it completes a copy that an earlier plan has begun instead of discarding it.
void adaptToHooks(const ClusterState& state, Move& move);

// EntryLimit bounds the owner changes in one log entry. A consensus plugin need not publish its `max_entry`,
// so the limit begins at what a loop can handle in one turn, and shrinks when an entry is refused.
class EntryLimit {
 public:
  // Drops changes from the end until the rest fits. Returns how many it dropped.
  std::uint32_t trim(std::vector<OwnerChange>& changes) const;
  // Returns the changes of as many leading moves as fit.
  std::vector<OwnerChange> take(std::span<const Move> moves) const;
  // Makes all further entries fit the smallest `max_entry`. Returns false if they did already.
  bool shrink() { return !std::exchange(small_, true); }

 private:
  bool small_ = false;
};

// MoveSelection looks at a bounded number of pending moves per call. If none of them can begin, the next call
// continues after them, until all have been seen. It is pure, and not thread-safe.
class MoveSelection {
 public:
  struct Choice {
    std::vector<PartitionId> moves;
    bool obsolete = false;  // A target is being drained, so the plan can never finish.
  };

  // Call it for every new state.
  void observe(const ClusterState& state) { unseen_ = state.pendingMoves.size(); }
  // Returns pending moves that `pace` allows, and that can begin while no node has more than `maxMoves` moves
  // in progress.
  Choice next(const ClusterState& state, std::uint32_t maxMoves, const SinkPace& pace);
  // Returns true if next() may find a move even though the state is the same.
  bool hasUnseen() const { return unseen_ > 0; }

 private:
  PartitionId from_;
  std::size_t unseen_ = 0;
  std::uint64_t ordersVersion_ = 0;
};

}  // namespace clusterkit
