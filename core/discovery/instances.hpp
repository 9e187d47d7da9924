// Instances of a service as DNS and prepared queries select them: names and tags match in any case.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "cluster/model/services.hpp"

namespace clusterkit::discovery {

// Critical ones too. Each member is an instance of "consul", with the port of its API. `node` empty: on any node.
std::vector<ServiceView> instancesCalled(const ClusterState& state, std::string_view service,
                                         std::string_view node = {});

bool hasTag(const ServiceRecord& service, std::string_view tag);
std::uint32_t weightOf(const ServiceView& instance);  // for its status

}  // namespace clusterkit::discovery
