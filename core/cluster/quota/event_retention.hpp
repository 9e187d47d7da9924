// Which events the state keeps. Beyond `events.retain`, it keeps the partition events that a working hook
// sink still needs, because a missed order to copy loses data. The functions are pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "cluster/model/state.hpp"

namespace clusterkit {

// Under this name, which no sink can have, the leader saves the position of the slowest working sink in
// ClusterState::sinkCursors. A cluster that has never had a sink for partition events has no such cursor.
inline constexpr std::string_view kSlowestSinkCursor = "*";
// The cursor takes effect from this feature level on.
inline constexpr FeatureLevel kSinkRetentionLevel = 3;
// At most this many events are kept in addition to `events.retain`.
inline constexpr std::size_t kMaxExtraEvents = 262'144;

// A sink that is behind stops counting as working when it has delivered nothing for this long, or for two of
// its delivery timeouts if that is longer.
inline constexpr Duration kSinkStallTimeout = std::chrono::minutes(1);

// SinkProgress is what a node tells the leader about one of its sinks that takes partition events, or about
// a program that calls its hooks itself (events/programs).
struct SinkProgress {
  std::string name;
  EventSeq delivered;              // The sink needs no partition event up to this one.
  bool idle = false;               // `delivered` is the newest event that its node has.
  std::uint64_t acknowledged = 0;  // This counts its successful deliveries since it was started.
  Duration timeout{};              // One delivery may take this long.
  // Moves do not wait for the sink's position: it is failing, does not handle its node's partition_change
  // events, or is a data hook whose copies the cluster tracks.
  bool copiesNothing = false;
  // The fields below are not set by nodes up to 0.7.0.
  bool unfiltered = false;       // The sink's section has no `events`.
  bool hasFailedCopies = false;  // Its hook has thrown or panicked for some partition.
  // The program has this many calls left for partitions that its node already owns, as after its start.
  std::uint64_t pendingCalls = 0;
  // The sink is paused or failed, or the program is down. It needs nothing, but may have missed copies.
  bool inactive = false;
  bool awaited = false;  // The program is down, but may be about to return.
  // This is the age of the oldest last report among a program's runs. It is positive if there is a run.
  Duration reportAge{};
};

// Returns the progress of an inactive sink. A leader that does not know that field sees one that is idle.
inline SinkProgress inactiveSink(std::string name, const ClusterState& state) {
  return {.name = std::move(name),
          .delivered = EventSeq(state.nextEvent.value - 1),
          .idle = true,
          .copiesNothing = true,
          .inactive = true};
}

// Returns true for partition_change, partition_ready and partition_released. `type` is an index into
// eventTypes().
bool isPartitionEvent(std::size_t type);

// Returns true if the state has more events than it keeps. The limit in bytes is roomForEvents().
bool hasSurplusEvents(const ClusterState& state);

}  // namespace clusterkit
