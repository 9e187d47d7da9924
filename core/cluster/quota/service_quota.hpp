// The rules of `service_quota`. It refuses only the growth of what clients define. It never blocks a node's
// configuration, maintenance mode, or a change of a check's status.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "cluster/model/state.hpp"

namespace clusterkit {

// Returns what the schedules and last results of all checks add to the quota from feature level 3 on. The
// weight of a service has space for those of one check, so only further checks are charged.
std::uint64_t runningChecksWeight(FeatureLevel level, std::size_t checks, std::size_t services);

// Returns the refusal if registering `service` and `externalNode`, which may be null, would exceed the quota.
// Otherwise returns nullopt.
std::optional<Outcome> beyondServiceQuota(const ClusterState& state, const ServiceRecord& service,
                                          const ServiceRecord* externalNode);

// Truncates the outputs of the checks of `service` if they would exceed the quota. `before` is the current
// record, or null for a new service.
void fitOutputs(const ClusterState& state, const ServiceRecord* before, ServiceRecord& service);

}  // namespace clusterkit
