// What ends by itself and then locks clients or nodes out: certificates, and the last administrator's token. Pure.
#pragma once

#include <chrono>
#include <vector>

#include "base/json_text.hpp"
#include "cluster/model/state.hpp"
#include "facade/local_node.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit::http {

// packaging/monitoring/alerts.yml has these times, too.
inline constexpr std::chrono::days kTokenWarning{14};
inline constexpr std::chrono::days kCertificateWarning{30};  // at most the last fifth of its lifetime

// The field "expiries", if there are any.
void writeExpiries(JsonText& json, const std::vector<facade::CertificateEnd>& certificates,
                   const ClusterState& state, WallTime now);
std::vector<MetricFamily> expiryMetrics(const std::vector<facade::CertificateEnd>& certificates,
                                        const ClusterState& state, WallTime now);

}  // namespace clusterkit::http
