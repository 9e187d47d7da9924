// Checks as Consul's clients describe them. Pure. What is wrong is a RequestError or a JsonError.
#pragma once

#include <optional>
#include <string>

#include "cluster/model/service_registry.hpp"
#include "consul/wire/ignored_fields.hpp"
#include "consul/wire/request_fields.hpp"

namespace clusterkit::consul {

// A check that a member runs; `defaultId` when it has none. ServiceID is for the caller to read.
ServiceCheck parseAgentCheck(const RequestFields& fields, const std::string& defaultId,
                             IgnoredFields& ignored);
// A check that somebody else runs, with its status and its Definition. Node and ServiceID are for the caller to read.
ServiceCheck parseReportedCheck(const RequestFields& fields, IgnoredFields& ignored);
std::optional<CheckStatus> parseStatus(const RequestFields& fields);

}  // namespace clusterkit::consul
