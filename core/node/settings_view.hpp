// The settings as the parts of a node want them. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "cluster/model/cluster_facts.hpp"
#include "cluster/model/service_registry.hpp"
#include "config/settings.hpp"
#include "controller/controller.hpp"
#include "http/client/client_access.hpp"
#include "services/agent/configured_services.hpp"
#include "services/spec/service.hpp"

namespace clusterkit {

// Where others reach the API: http.advertise, else http.listen.
std::string advertisedHttp(const HttpSettings& settings);
// What this node shows to other nodes when it asks them, and what it wants to see of them.
http::ClientAccess clientAccessOf(const HttpSettings& settings);
// What a cluster that this node founds is like; id and seed are left open.
ClusterFacts clusterFacts(const Settings& settings);
ServiceSpec serviceSpec(const ServiceSettings& settings);
std::uint64_t filesBesideChecks(const HttpSettings& http);  // descriptors that a node needs
ConfiguredServices configuredServices(const Settings& settings);
ControllerOptions controllerOptions(const Settings& settings);

}  // namespace clusterkit
