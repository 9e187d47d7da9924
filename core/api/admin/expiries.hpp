// Reports credentials whose expiry locks out clients or nodes: certificates and the last administrator's
// token. The functions are pure.
#pragma once

#include <chrono>
#include <vector>

#include "base/json_text.hpp"
#include "cluster/model/state.hpp"
#include "facade/local_node.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit::http {

// How long before an expiry the warning begins. packaging/monitoring/alerts.yml has the same times.
inline constexpr std::chrono::days kTokenWarning{14};
inline constexpr std::chrono::days kCertificateWarning{30};  // at most 20 % of its lifetime

// Writes the field "expiries" if anything expires.
void writeExpiries(JsonText& json, const std::vector<facade::CertificateEnd>& certificates,
                   const ClusterState& state, WallTime now);
std::vector<MetricFamily> expiryMetrics(const std::vector<facade::CertificateEnd>& certificates,
                                        const ClusterState& state, WallTime now);

}  // namespace clusterkit::http
