// The gauges of groups, from the replicated state: every node has the same.
#pragma once

#include <vector>

#include "cluster/groups/group_state.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit::http {

std::vector<MetricFamily> groupMetrics(const GroupState& state);

}  // namespace clusterkit::http
