// What the cluster is and how this node stands in it, as metrics.
#pragma once

#include <vector>

#include "api/common/backends.hpp"

namespace clusterkit::http {

std::vector<MetricFamily> clusterMetrics(const ClusterState& state, const NodeView& node,
                                         const Membership& membership);

}  // namespace clusterkit::http
