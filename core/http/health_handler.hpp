// GET /health, /ready, /health/detailed.
#pragma once

#include "cluster/json_text.hpp"
#include "http/cluster_api.hpp"
#include "http/cluster_health.hpp"
#include "http/router.hpp"
#include "http/topology_view.hpp"

namespace clusterkit::http {

class HealthHandler {
 public:
  HealthHandler(const ClusterApi& api, TopologyCache& topology) : api_(api), topology_(topology) {}
  void addTo(Router& router);

 private:
  void ready(Call& call) const;
  void detailed(Call& call) const;

  const ClusterApi& api_;
  TopologyCache& topology_;
};

// "warnings", when there are any.
void writeWarnings(JsonText& json, const NodeView& node);

// "1h2m3.5s"
std::string durationText(std::chrono::milliseconds duration);

}  // namespace clusterkit::http
