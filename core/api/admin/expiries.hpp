// Reports credentials whose expiry locks out clients or nodes: certificates and
// tokens. The functions are pure.
#pragma once

#include <chrono>
#include <vector>

#include "api/access/token_uses.hpp"
#include "base/json_text.hpp"
#include "cluster/model/state.hpp"
#include "facade/local_node.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit::http {

// How long before an expiry the warning begins. packaging/monitoring/alerts.yml has the same time.
inline constexpr std::chrono::days kCertificateWarning{30};  // at most 20 % of its lifetime

// Writes the field "expiries" if anything expires.
void writeExpiries(JsonText& json, const std::vector<facade::CertificateEnd>& certificates,
                   const ClusterState& state, WallTime now);
// Writes the field "expiring_tokens" unless the list is empty.
void writeExpiringTokens(JsonText& json, const std::vector<ExpiringToken>& tokens);
std::vector<MetricFamily> expiryMetrics(const std::vector<facade::CertificateEnd>& certificates,
                                        const ClusterState& state, WallTime now);

}  // namespace clusterkit::http
