// Parses checks in Consul's format. The functions are pure, and throw RequestError or JsonError for invalid
// input.
#pragma once

#include <optional>
#include <string>

#include "cluster/model/service_registry.hpp"
#include "consul/wire/ignored_fields.hpp"
#include "consul/wire/request_fields.hpp"

namespace clusterkit::consul {

// Parses a check that a member runs. It gets `defaultId` if it has no id. The caller reads ServiceID.
ServiceCheck parseAgentCheck(const RequestFields& fields, const std::string& defaultId,
                             IgnoredFields& ignored);
// Parses a check that an external monitor runs, with its status and Definition. The caller reads Node and
// ServiceID.
ServiceCheck parseReportedCheck(const RequestFields& fields, IgnoredFields& ignored);
std::optional<CheckStatus> parseStatus(const RequestFields& fields);

}  // namespace clusterkit::consul
