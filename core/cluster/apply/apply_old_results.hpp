// Keeps check results from before a restart or a restore from making a service passing afterwards. This
// applies from feature level 2 on.
#pragma once

#include <vector>

#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

// Makes the checks of `node` critical until they have a new result. A check with a TTL of 0 keeps its status.
void forgetCheckResults(ApplyStep& step, const NodeId& node);
// Does the same for one service, including its checks that are critical already.
void forgetCheckResults(ApplyStep& step, ServiceRecord service);

// Parks the checks of a configured service that is being removed. The service returns with the next run of
// its node, but a node's record names no checks. Without the parked checks, the service would be passing
// until its node has registered them again.
void parkConfiguredChecks(ApplyStep& step, const ServiceRecord& service);
// Removes the parked checks of `service` and returns them, all critical.
std::vector<ServiceCheck> unparkChecks(ApplyStep& step, const ServiceRecord& service);

}  // namespace clusterkit
