// Finds the drains that could never end with the nodes that the cluster has. The function is pure, and needs
// nothing that only the leader knows.
#pragma once

#include <string>

#include "cluster/model/state.hpp"
#include "cluster/replication/membership.hpp"

namespace clusterkit {

// Returns why no other node could take over from `node`, with the remedy, or an empty string. Nodes that are
// down count, because they may return. What apply refuses anyway is left to it.
std::string whyDrainCannotEnd(const NodeRecord& node, const Membership& membership,
                              const ClusterState& state);

}  // namespace clusterkit
