// The part of the replicated state that the controller decides by.
#pragma once

#include <string>

#include "cluster/model/state.hpp"

namespace clusterkit {

// Returns a copy of `state` with only what the controller decides by. The controller keeps its copy until the
// topology changes, so a full state would keep keys and events alive long after they were deleted.
ClusterState topologyOf(const ClusterState& state);

// Returns true if the states do not differ in anything that could change a decision of the controller.
bool sameTopology(const ClusterState& a, const ClusterState& b);

}  // namespace clusterkit
