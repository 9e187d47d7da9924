// The state keeps rare events, those about nodes, rebalances and operators, after they have left its window.
// Otherwise the partition events of one restart, or the writes of a few seconds, would push out the record of
// a failure. Hook sinks read only the window. The functions are pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit {

inline constexpr FeatureLevel kOlderEventsLevel = 8;
// Beyond either limit, the oldest are dropped. Bytes matter because a node's events list its partitions.
inline constexpr std::size_t kMaxOlderEvents = 2000;
inline constexpr std::uint64_t kMaxOlderEventBytes = 4 * 1024 * 1024;

// `type` is an index into eventTypes().
bool isRareEvent(std::size_t type);

// Returns the number from which on the state has every rare event. It never falls, and is at most
// oldestEvent().
EventSeq oldestRareEvent(const ClusterState& state);

// Adds an event that is not in the window to the older events. Returns false if the state does not keep
// events of that type, or has this one already.
bool keepAsOlderEvent(ClusterState& state, EventSeq seq, std::size_t type, std::string_view record);

// Removes the oldest event from the window, which must not be empty, and keeps it if it is rare.
void dropOldestEvent(ClusterState& state);

}  // namespace clusterkit
