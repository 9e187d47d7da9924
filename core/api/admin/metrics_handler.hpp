// GET /metrics: Prometheus text, or the original library's JSON when that is what the client accepts.
#pragma once

#include "api/common/client_limits.hpp"
#include "api/common/router.hpp"
#include "facade/cluster_api.hpp"
#include "http/server/http_stats.hpp"

namespace clusterkit::http {

class MetricsHandler {
 public:
  // Both outlive it.
  MetricsHandler(const ClusterApi& api, const ClientLimits& limits) : api_(api), limits_(limits) {}
  void addTo(Router& router);
  // Once there is a server; it outlives this object.
  void watch(const HttpStats& stats) { stats_ = &stats; }

 private:
  void metrics(Call& call) const;
  std::string json() const;
  std::string text() const;

  const ClusterApi& api_;
  const ClientLimits& limits_;
  const HttpStats* stats_ = nullptr;
};

// Families as Prometheus' text format 0.0.4.
std::string prometheusText(const std::vector<MetricFamily>& families);

}  // namespace clusterkit::http
