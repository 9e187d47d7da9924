// Records from which machine health checks are registered (services/spec/check_origin.hpp), for both the
// native API and Consul's.
#pragma once

#include <span>

#include "api/common/api_answers.hpp"
#include "facade/service_api.hpp"

namespace clusterkit::http {

// Sets the origin of the `checks` that `request` registers, once the feature level allows that. `node` is
// going to run them. At any level, it throws RequestError if a check is remote for that node, and names a
// loopback address that this node's `checks.targets` does not allow.
void recordOrigins(const Cluster& api, const facade::ServiceApi& services, const Request& request,
                   const NodeId& node, std::span<ServiceCheck> checks);

}  // namespace clusterkit::http
