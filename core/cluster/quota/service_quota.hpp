// What service_quota refuses: more of what clients define. It never stands in the way of a node's configuration, of a
// maintenance, or of a check that changes its status.
#pragma once

#include <optional>

#include "cluster/model/state.hpp"

namespace clusterkit {

// Why the service cannot be registered, with the record of its external node unless that is null; none: it can.
std::optional<Outcome> beyondServiceQuota(const ClusterState& state, const ServiceRecord& service,
                                          const ServiceRecord* externalNode);

// Where the quota has no room for what its checks say, that is cut. `before`: null for a new one.
void fitOutputs(const ClusterState& state, const ServiceRecord* before, ServiceRecord& service);

}  // namespace clusterkit
