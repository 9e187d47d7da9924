// The routes for operators: a function for each *_handler.cpp. What is given outlives the router.
#pragma once

#include "api/common/backends.hpp"
#include "api/common/client_limits.hpp"
#include "api/common/router.hpp"
#include "api/common/topology_view.hpp"
#include "http/server/http_stats.hpp"

namespace clusterkit::http {

// So many copies may be under way at once for each thread of the server: each keeps the state of its moment in memory while writes go on.
inline constexpr int kMostSnapshots = 2;

// What /metrics shows of the server itself.
struct ServerMeters {
  const ClientLimits& limits;
  const HttpStats* stats = nullptr;  // once there is a server
};

void addAccessRoutes(Router& router, const Backends& backends);
void addClusterRoutes(Router& router, const Backends& backends, TopologyCache& topology);
void addConsensusRoutes(Router& router, const Backends& backends);
void addHealthRoutes(Router& router, const Backends& backends, TopologyCache& topology);
void addJoinRoutes(Router& router, const Backends& backends);
void addLoadRoutes(Router& router, const Backends& backends);
void addMetricsRoutes(Router& router, const Backends& backends, const ServerMeters& meters);
void addNodesRoutes(Router& router, const Backends& backends);
void addOpenApiRoutes(Router& router);
void addProbeRoutes(Router& router, const Backends& backends);
void addRebalanceRoutes(Router& router, const Backends& backends);
void addReloadRoutes(Router& router, const Backends& backends);
void addSettingsRoutes(Router& router, const Backends& backends);
void addSinksRoutes(Router& router, const Backends& backends);
void addSnapshotRoutes(Router& router, const Backends& backends);
void addStatusRoutes(Router& router, const Backends& backends);
void addStoresRoutes(Router& router, const Backends& backends);
void addUpgradeRoutes(Router& router, const Backends& backends);

}  // namespace clusterkit::http
