// Describes this node and the other members for Consul's CLI and for schedulers such as Nomad. The functions
// are pure.
#pragma once

#include <string>
#include <string_view>

#include "cluster/model/state.hpp"
#include "consul/wire/options.hpp"
#include "facade/local_node.hpp"

namespace clusterkit::consul {

// Returns the body of /v1/agent/self. `leader` is the leader's address, or empty if there is none.
std::string selfJson(const ClusterState& state, const facade::NodeView& view, std::string_view leader,
                     const Options& options);
// Returns the body of /v1/agent/members. With `wide`, each name ends with the datacenter.
std::string membersJson(const ClusterState& state, const Options& options, bool wide);

}  // namespace clusterkit::consul
