// Services and checks as Consul's clients register them. Pure. What is wrong is a RequestError.
#pragma once

#include <optional>

#include "base/json_body.hpp"
#include "cluster/model/service_registry.hpp"

namespace clusterkit::consul {

// Of agent/service/register, with its checks.
ServiceRecord serviceIn(const JsonBody& body, const NodeId& node);
// Of agent/check/register; `defaultId` when it has none.
ServiceCheck checkIn(const JsonBody& body, const std::string& defaultId);
// A check that somebody else runs: it has only a status.
ServiceCheck reportedCheckIn(const JsonBody& body);
std::optional<CheckStatus> statusIn(const JsonBody& body);
// Throws when the check stands in the configuration of its node.
void requireChangeable(const ServiceRecord& service, std::string_view check);

}  // namespace clusterkit::consul
