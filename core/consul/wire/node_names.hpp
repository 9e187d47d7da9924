// Consul's clients name a node in any case. Pure.
#pragma once

#include <string>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit::consul {

// As the member or the external node spells its name. `name` itself if a node has exactly that one, or no node has it.
std::string spellingOfNode(const ClusterState& state, std::string_view name);

}  // namespace clusterkit::consul
