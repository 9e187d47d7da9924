// Resolves node names, which are case-insensitive for Consul's clients. The function is pure.
#pragma once

#include <string>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit::consul {

// Returns the name as the member or external node spells it. Returns `name` itself if a node has exactly that
// name, or if no node matches.
std::string spellingOfNode(const ClusterState& state, std::string_view name);

}  // namespace clusterkit::consul
