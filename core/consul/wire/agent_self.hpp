// What a node says of itself and of the other members, as Consul's command and schedulers such as Nomad read it. Pure.
#pragma once

#include <string>
#include <string_view>

#include "cluster/model/state.hpp"
#include "consul/wire/options.hpp"
#include "facade/local_node.hpp"

namespace clusterkit::consul {

// `leader`: its address; empty without one.
std::string selfJson(const ClusterState& state, const facade::NodeView& view, std::string_view leader,
                     const Options& options);
// `wide`: each name ends with the datacenter.
std::string membersJson(const ClusterState& state, const Options& options, bool wide);

}  // namespace clusterkit::consul
