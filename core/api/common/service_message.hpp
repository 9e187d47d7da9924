// The JSON of service registrations and lookups.
#pragma once

#include "base/json_body.hpp"
#include "base/json_text.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit::http {

// Parses the registration of instance `id` of service `name` on `node`. Throws RequestError or JsonError.
ServiceRecord parseService(const JsonBody& body, const NodeId& node, const std::string& name,
                           const std::string& id);

// Throws RequestError if the service has the reserved name "consul", or an address that is not a host.
void checkRegistration(const ServiceSpec& service);

// Clears the address 0.0.0.0 or ::. A program that registers its listening address means its node's host.
void clearWildcardAddress(ServiceRecord& service);

void writeService(JsonText& json, const ClusterState& state, const ServiceView& instance);

}  // namespace clusterkit::http
