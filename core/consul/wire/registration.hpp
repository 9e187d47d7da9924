// Parses service registrations in Consul's format. The functions are pure, and throw RequestError or
// JsonError.
#pragma once

#include <string>
#include <string_view>

#include "cluster/model/service_registry.hpp"
#include "consul/wire/ignored_fields.hpp"
#include "consul/wire/request_fields.hpp"

namespace clusterkit::consul {

// Parses a service together with its checks.
ServiceRecord parseAgentService(const RequestFields& fields, const NodeId& node, IgnoredFields& ignored);
// Throws RequestError if the check is defined in the configuration file of its node.
void requireChangeable(const ServiceRecord& service, std::string_view check);

}  // namespace clusterkit::consul
