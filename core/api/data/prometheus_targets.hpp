// An instance of a service as Prometheus' http_sd_configs reads it.
#pragma once

#include "base/json_text.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit::http {

void writePrometheusTarget(JsonText& json, const ClusterState& state, const ServiceView& instance);

}  // namespace clusterkit::http
