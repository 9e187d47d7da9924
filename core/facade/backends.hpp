// Backends bundles the interfaces that the HTTP routes of a node call. All of them must outlive the routes.
#pragma once

#include "facade/cluster.hpp"
#include "facade/program_api.hpp"
#include "facade/reload_api.hpp"
#include "facade/service_api.hpp"
#include "facade/sink_api.hpp"

namespace clusterkit::facade {

struct Backends {
  const Cluster& cluster;
  ServiceApi& services;
  SinkApi& sinks;
  ReloadApi& reload;
  ProgramApi& programs;
};

}  // namespace clusterkit::facade
