// Selects the instances of a service for DNS and Consul's API. Names and tags match case-insensitively. The
// functions are pure.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "cluster/model/services.hpp"

namespace clusterkit::discovery {

// Each member of the cluster is an instance of this service, with the port of its HTTP API.
inline constexpr std::string_view kOwnService = "consul";
// Returns the member's instance of kOwnService.
ServiceRecord ownInstance(const NodeRecord& member);

// Returns all instances of the service, including critical ones, sorted by node and then by id. An empty
// `node` means any node.
std::vector<ServiceView> instancesCalled(const ClusterState& state, std::string_view service,
                                         std::string_view node = {});

bool hasTag(const ServiceRecord& service, std::string_view tag);
// Returns the passing weight if the instance is passing, and otherwise the warning weight.
std::uint32_t weightOf(const ServiceView& instance);

}  // namespace clusterkit::discovery
