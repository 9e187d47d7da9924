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

// Returns true for 0.0.0.0 and ::. A program that registers its listening address means its node's host.
bool isWildcardHost(const std::string& host);
// Clears the service's address if it is a wildcard, and records that fact if the feature level allows it.
void clearWildcardAddress(ServiceRecord& service, FeatureLevel level);

void writeService(JsonText& json, const ClusterState& state, const ServiceView& instance);

}  // namespace clusterkit::http
