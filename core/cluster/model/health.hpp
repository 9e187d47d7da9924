// Health of the cluster as a whole, a function of nodes and partitions alone.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "placement/partition_id.hpp"

namespace clusterkit {

struct ClusterState;

// Critical: some partition has no live owner, or at most half of the nodes are healthy. Degraded: anything
// else that is not whole: a node that is suspect or down, a partition with fewer live owners than the
// replication factor.
enum class HealthStatus : std::uint8_t { Healthy = 1, Degraded = 2, Critical = 3 };
std::string_view toString(HealthStatus status);

struct ClusterHealth {
  HealthStatus status = HealthStatus::Healthy;
  std::uint32_t healthyNodes = 0;
  std::uint32_t totalNodes = 0;                 // without those that left on purpose
  std::vector<std::string> unhealthyNodeIds;    // suspect or down; ascending
  std::uint32_t partitionsOffline = 0;          // without a live owner
  std::uint32_t partitionsUnderReplicated = 0;  // with one, but fewer than the replication factor

  friend bool operator==(const ClusterHealth&, const ClusterHealth&) = default;
};

// From this feature level on, nodes that are down and own nothing do not make the status critical.
inline constexpr std::uint32_t kReplacedNodesLevel = 4;
// The status that these numbers mean.
HealthStatus healthStatus(const ClusterHealth& health, const ClusterState& state);

// Returns a health in which only the nodes are counted, and the status is not set.
ClusterHealth healthOfNodes(const ClusterState& state);
// Returns the counter of `health` that the partition belongs in, or null if it has all its copies.
std::uint32_t* counterOf(ClusterHealth& health, const ClusterState& state, PartitionId partition);

// From scratch, in time proportional to the partitions. apply keeps ClusterState::health equal to this.
ClusterHealth computeHealth(const ClusterState& state);

}  // namespace clusterkit
