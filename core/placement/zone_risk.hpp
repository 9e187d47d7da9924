// Finds the partitions that would lose every copy if one zone failed. It is pure, and any thread may call it.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "placement/placement_strategy.hpp"

namespace clusterkit {

struct ZoneRisk {
  std::string zone;
  // All copies of these partitions are in the zone. The list is ascending and never empty.
  std::vector<PartitionId> partitions;

  friend bool operator==(const ZoneRisk&, const ZoneRisk&) = default;
};

// Returns the risks that a rebalance with ZonePriority::Survival removes, ordered by zone. The result is
// therefore empty with a replication factor of 1, or if all nodes that can take copies are in one zone.
// The copy of an absent or leaving node counts, and that of an owner that is not in `nodes` does not.
// The function walks the whole map once.
std::vector<ZoneRisk> partitionsAtRisk(const PartitionMap& map, std::span<const PlacementNode> nodes,
                                       std::uint32_t replicationFactor);

}  // namespace clusterkit
