// The rules of `service_quota`. It refuses only the growth of what clients define. It never blocks a node's
// configuration, maintenance mode, or a change of a check's status.
#pragma once

#include <optional>

#include "cluster/model/state.hpp"

namespace clusterkit {

// Returns the refusal if registering `service` and `externalNode`, which may be null, would exceed the quota.
// Otherwise returns nullopt.
std::optional<Outcome> beyondServiceQuota(const ClusterState& state, const ServiceRecord& service,
                                          const ServiceRecord* externalNode);

// Truncates the outputs of the checks of `service` if they would exceed the quota. `before` is the current
// record, or null for a new service.
void fitOutputs(const ClusterState& state, const ServiceRecord* before, ServiceRecord& service);

}  // namespace clusterkit
