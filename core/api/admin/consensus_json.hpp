// Parts of responses that tell of the consensus.
#pragma once

#include <vector>

#include "base/json_text.hpp"
#include "cluster/model/state.hpp"
#include "facade/local_node.hpp"

namespace clusterkit::http {

// An array of node ids. A member that the state does not know is written as its member id.
void writeMembers(JsonText& json, const ClusterState& state, const std::vector<MemberId>& members);
// The field "engine", if the consensus has one.
void writeEngine(JsonText& json, const ClusterState& state, const facade::NodeView& node);

}  // namespace clusterkit::http
