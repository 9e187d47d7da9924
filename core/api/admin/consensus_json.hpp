// Writes the parts of responses that describe the consensus.
#pragma once

#include <vector>

#include "base/json_text.hpp"
#include "cluster/model/state.hpp"
#include "facade/local_node.hpp"

namespace clusterkit::http {

// Writes an array of node ids. A member that the state does not know is written as its member id.
void writeMembers(JsonText& json, const ClusterState& state, const std::vector<MemberId>& members);
// Writes the field "engine" if the consensus has an external engine.
void writeEngine(JsonText& json, const ClusterState& state, const facade::NodeView& node);

}  // namespace clusterkit::http
