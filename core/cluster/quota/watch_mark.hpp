// The watch mark tells every node that the cluster has watchers. A cursor may be resumed at any node and at
// any later time, so all nodes keep a watch history as long as it could serve a cursor, and none otherwise.
//
// The mark is an event number. Nodes with watchers keep it close to the newest event, so no cursor is far
// beyond it. If the mark cannot be written, a watcher that moves to another node may get `reset`, but it
// never misses a change. The functions are pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// The mark is kept in ClusterState::sinkCursors under this name, which no sink can have.
inline constexpr std::string_view kWatchMarkName = "*watch";
// Below this level there is no mark, and every node keeps its history. Reaching the level sets the mark.
inline constexpr FeatureLevel kWatchMarkLevel = 3;

// These are distances from the mark, in events. Beyond the first, a node with watchers renews the mark in the
// background. Beyond the second, a watch renews it before it begins. No cursor is expected beyond the third.
inline constexpr std::uint64_t kWatchMarkDue = 16'384, kWatchMarkOverdue = 2 * kWatchMarkDue,
                               kWatchMarkReach = 3 * kWatchMarkDue;

// Returns true if `seq` is more than `distance` events after the mark, or if nobody has ever watched.
inline bool isBeyondWatchMark(const ClusterState& state, EventSeq seq, std::uint64_t distance) {
  if (state.level < kWatchMarkLevel) return false;
  const SinkCursor* mark = state.sinkCursors.find(kWatchMarkName);
  return mark == nullptr || seq.value > mark->delivered.value + distance;
}

// Returns the command that moves the mark to the event that is the newest when it is applied.
inline SetSinkCursor renewWatchMark() { return {{std::string(kWatchMarkName), {}}}; }

}  // namespace clusterkit
