#include "cluster/model/restored_owners.hpp"

#include <algorithm>

namespace clusterkit {

bool isRecentlyRestored(const ClusterState& state) {
  return state.lastStamp - state.restoredAt <= std::chrono::hours(24);
}

MissingOwners missingOwners(const ClusterState& state) {
  MissingOwners missing;
  for (const auto& entry : state.departed) {
    if (entry.value.lastCopies.empty()) continue;
    missing.nodes.push_back(entry.key);
    missing.partitions.insert(entry.value.lastCopies.begin(), entry.value.lastCopies.end());
  }
  return missing;
}

std::size_t countAwaitedOwners(const ClusterState& state) {
  if (state.health.partitionsOffline == 0) return 0;
  const auto hasNoOwner = [&state](PartitionId partition) {
    return state.partitions->contains(partition) && state.partitions->ownersOf(partition).empty();
  };
  std::size_t count = 0;
  for (const auto& entry : state.departed)
    count += std::ranges::any_of(entry.value.lastCopies, hasNoOwner) ? 1 : 0;
  return count;
}

}  // namespace clusterkit
