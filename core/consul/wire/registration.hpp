// Services as Consul's clients register them. Pure. What is wrong is a RequestError or a JsonError.
#pragma once

#include <string>
#include <string_view>

#include "cluster/model/service_registry.hpp"
#include "consul/wire/ignored_fields.hpp"
#include "consul/wire/request_fields.hpp"

namespace clusterkit::consul {

// With the checks that are inside it.
ServiceRecord parseAgentService(const RequestFields& fields, const NodeId& node, IgnoredFields& ignored);
// Throws when the check stands in the configuration of its node.
void requireChangeable(const ServiceRecord& service, std::string_view check);

}  // namespace clusterkit::consul
