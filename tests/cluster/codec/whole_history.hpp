// The invariants of the history of owners.
#pragma once

#include <algorithm>
#include <string>

#include "cluster/model/state.hpp"

namespace clusterkit {

// Returns the first violation, or an empty string if there is none.
inline std::string faultOfOwnerHistory(const ClusterState& state, bool datesAreOrdered = true) {
  const PartitionMap& map = *state.partitions;
  if (state.ownerHistory.size() != (state.level < kOwnerHistoryLevel ? 0 : map.partitionCount()))
    return "a partition has no history, or has one below its feature level";
  for (const auto& entry : state.ownerHistory) {
    const PartitionId partition = entry.value.partition;
    const std::vector<PastOwners> changes = changesIn(entry.value);
    const auto isNode = [&state](const NodeId& id, MemberId owner) { return id == state.nodeIdOf(owner); };
    if (changes.empty() || !std::ranges::equal(changes[0].owners, map.ownersOf(partition), isNode) ||
        changes[0].epoch > map.epochOf(partition))
      return "the history of " + toString(partition) + " does not end with the map";
    for (std::size_t i = 1; i < changes.size(); ++i)
      if (changes[i].epoch > changes[i - 1].epoch || (datesAreOrdered && changes[i].at > changes[i - 1].at))
        return "the history of " + toString(partition) + " is out of order";
  }
  return {};
}

}  // namespace clusterkit
