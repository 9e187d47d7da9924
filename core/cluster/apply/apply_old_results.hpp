// What checks have found before a restart or a restore must not make a service passing afterwards. From feature level 2 on.
#pragma once

#include <vector>

#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

// The checks of this node are critical until they have a result again. A time to live of 0 keeps its status.
void forgetCheckResults(ApplyStep& step, const NodeId& node);

// A service of a configuration goes, and comes back with the next run of its node. The record of a node names no checks, so
// they wait among the parked services. Without them the service would be passing until its node has registered them.
void parkConfiguredChecks(ApplyStep& step, const ServiceRecord& service);
// Takes them from there, all critical.
std::vector<ServiceCheck> unparkChecks(ApplyStep& step, const ServiceRecord& service);

}  // namespace clusterkit
