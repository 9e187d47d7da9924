// Converts records of the replicated state to the library's public types.
#pragma once

#include <clusterkit/node.hpp>

#include "cluster/model/state.hpp"

namespace clusterkit {

ClusterNode publicNode(const NodeRecord& record);
Partition publicPartition(const ClusterState& state, PartitionId id);

}  // namespace clusterkit
