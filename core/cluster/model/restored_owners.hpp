// The owners that a restore or a recovery has removed, unless `handoff = safe`. Their applications may still
// have the data, so each gets its partitions back when it joins again (apply_restored_owners.hpp). A
// partition that the first node did not own has no owner until then, or until the leader stops waiting and
// lets it begin empty. The functions are pure.
#pragma once

#include <chrono>
#include <set>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit {

// From this level on, a restore remembers the former owners, so that they can return.
inline constexpr FeatureLevel kRestoredOwnersLevel = 8;
// The leader waits this long for the next of the missing owners.
inline constexpr Duration kRestoredOwnersWait = std::chrono::seconds(30);

// Returns whether the last restore was within a day. After that, missing owners are taken to be lost, and a
// data hook that appears in a cluster without any is taken to be new.
bool isRecentlyRestored(const ClusterState& state);

struct MissingOwners {
  std::vector<NodeId> nodes;         // These have not joined since the restore.
  std::set<PartitionId> partitions;  // Only those nodes had these.
};
// Takes time in proportion to the partitions that it returns.
MissingOwners missingOwners(const ClusterState& state);
// Returns the number of missing owners whose partitions have not begun empty yet.
std::size_t countAwaitedOwners(const ClusterState& state);

}  // namespace clusterkit
