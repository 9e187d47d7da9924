// What the library shows of the replicated state.
#pragma once

#include <clusterkit/node.hpp>

#include "cluster/model/state.hpp"

namespace clusterkit {

ClusterNode publicNode(const NodeRecord& record);
Partition publicPartition(const ClusterState& state, PartitionId id);

}  // namespace clusterkit
