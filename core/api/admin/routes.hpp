// Adds the routes for operators, with one function for each *_handler.cpp. The arguments must outlive the
// router.
#pragma once

#include "api/common/backends.hpp"
#include "api/common/client_limits.hpp"
#include "api/common/router.hpp"
#include "api/common/topology_view.hpp"
#include "http/common/ip_format.hpp"
#include "http/server/http_stats.hpp"

namespace clusterkit::http {

class AccessGate;
class Inquiries;

// The maximum number of concurrent snapshot downloads per HTTP thread. Each download keeps its state in
// memory while writes continue.
inline constexpr int kMostSnapshots = 2;

// The sources of the HTTP server's own metrics.
struct ServerMeters {
  const ClientLimits& limits;
  const HttpStats* stats = nullptr;  // null until there is a server
};

void addAccessRoutes(Router& router, const Backends& backends, const AccessGate& gate);
void addClusterRoutes(Router& router, const Backends& backends);
void addConsensusRoutes(Router& router, const Backends& backends);
void addHealthRoutes(Router& router, const Backends& backends, TopologyCache& topology);
void addJoinRoutes(Router& router, const Backends& backends, const AccessGate& gate);
void addLoadRoutes(Router& router, const Backends& backends);
void addMapRoutes(Router& router, const Backends& backends, IpFormat ipFormat);
void addMetricsRoutes(Router& router, const Backends& backends, const ServerMeters& meters);
void addNodesRoutes(Router& router, const Backends& backends, std::shared_ptr<Inquiries> inquiries);
void addCanStopRoute(Router& router, const Backends& backends);
void addOpenApiRoutes(Router& router);
void addProbeRoutes(Router& router, const Backends& backends);
void addProgramsRoutes(Router& router, const Backends& backends);
void addRebalanceRoutes(Router& router, const Backends& backends);
void addReloadRoutes(Router& router, const Backends& backends);
void addSettingsRoutes(Router& router, const Backends& backends);
void addSinksRoutes(Router& router, const Backends& backends);
void addSnapshotRoutes(Router& router, const Backends& backends);
void addStatusRoutes(Router& router, const Backends& backends, const AccessGate& gate);
void addStoresRoutes(Router& router, const Backends& backends);
void addUpgradeRoutes(Router& router, const Backends& backends);

}  // namespace clusterkit::http
