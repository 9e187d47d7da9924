// What the routes of a node are answered from. All of it outlives them.
#pragma once

#include "facade/cluster.hpp"
#include "facade/reload_api.hpp"
#include "facade/service_api.hpp"
#include "facade/sink_api.hpp"

namespace clusterkit::facade {

struct Backends {
  const Cluster& cluster;
  ServiceApi& services;
  SinkApi& sinks;
  ReloadApi& reload;
};

}  // namespace clusterkit::facade
