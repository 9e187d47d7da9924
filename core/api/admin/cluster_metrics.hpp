// The metrics of the cluster and of this node's role in it.
#pragma once

#include <vector>

#include "api/common/backends.hpp"

namespace clusterkit::http {

std::vector<MetricFamily> clusterMetrics(const ClusterState& state, const NodeView& node,
                                         const Membership& membership);

}  // namespace clusterkit::http
