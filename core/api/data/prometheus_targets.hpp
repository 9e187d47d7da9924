// Writes a service instance in the format of Prometheus' http_sd_configs.
#pragma once

#include "base/json_text.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit::http {

void writePrometheusTarget(JsonText& json, const ClusterState& state, const ServiceView& instance);

}  // namespace clusterkit::http
