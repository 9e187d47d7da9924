// The gauges of groups. They come from the replicated state, so every node reports the same values.
#pragma once

#include <vector>

#include "cluster/groups/group_state.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit::http {

std::vector<MetricFamily> groupMetrics(const GroupState& state);

}  // namespace clusterkit::http
