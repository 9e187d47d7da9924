// GET /health, /ready, /health/detailed.
#pragma once

#include "api/common/router.hpp"
#include "api/common/topology_view.hpp"
#include "base/json_text.hpp"
#include "facade/cluster_api.hpp"
#include "facade/cluster_health.hpp"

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
