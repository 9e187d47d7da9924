// Services as JSON: what registers one, and what lookups answer.
#pragma once

#include "base/json_body.hpp"
#include "base/json_text.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit::http {

// A service called `name` that is to be registered on `node` as `id`. Throws RequestError.
ServiceRecord parseService(const JsonBody& body, const NodeId& node, const std::string& name,
                           const std::string& id);

// Of a service that somebody registers. Throws RequestError for the name of the cluster itself, and for what is no host.
void checkRegistration(const ServiceSpec& service);

void writeService(JsonText& json, const ClusterState& state, const ServiceView& instance);

}  // namespace clusterkit::http
