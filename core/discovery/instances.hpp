// Instances of a service as DNS and Consul's API select them: names and tags match in any case.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "cluster/model/services.hpp"

namespace clusterkit::discovery {

// Each member is an instance of this service, with the port of its API.
inline constexpr std::string_view kOwnService = "consul";
ServiceRecord ownInstance(const NodeRecord& member);

// Critical ones too; by node, then by id. `node` empty: on any node.
std::vector<ServiceView> instancesCalled(const ClusterState& state, std::string_view service,
                                         std::string_view node = {});

bool hasTag(const ServiceRecord& service, std::string_view tag);
std::uint32_t weightOf(const ServiceView& instance);  // for its status

}  // namespace clusterkit::discovery
