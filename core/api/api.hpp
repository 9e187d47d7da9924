// The whole API: every resource's handler on one router. Give it to an HttpServer.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "api/admin/access_handler.hpp"
#include "api/admin/cluster_handler.hpp"
#include "api/admin/consensus_handler.hpp"
#include "api/admin/health_handler.hpp"
#include "api/admin/join_handler.hpp"
#include "api/admin/metrics_handler.hpp"
#include "api/admin/nodes_handler.hpp"
#include "api/admin/rebalance_handler.hpp"
#include "api/admin/settings_handler.hpp"
#include "api/admin/snapshot_handler.hpp"
#include "api/admin/status_handler.hpp"
#include "api/admin/stores_handler.hpp"
#include "api/admin/upgrade_handler.hpp"
#include "api/common/access_gate.hpp"
#include "api/data/events_handler.hpp"
#include "api/data/kv_handler.hpp"
#include "api/data/lookup_handler.hpp"
#include "api/data/partitions_handler.hpp"
#include "api/data/sessions_handler.hpp"
#include "http/server/http_server.hpp"
#include "http/server/request_handler.hpp"
#include "join/peer_auth_filter.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit::http {

class Api : public RequestHandler {
 public:
  // `cluster` outlives it, and it outlives every callback given to `cluster`: stop the server, then the node,
  // then let go of this. `allowedHosts` against DNS rebinding: names that browsers may send as Host besides
  // IP addresses and localhost; empty: every name passes.
  explicit Api(ClusterApi& cluster, std::vector<std::string> allowedHosts = {},
               IpFormat ipFormat = IpFormat::Address,
               std::shared_ptr<AccessControl> access = std::make_shared<AccessControl>());

  // [any, one thread at a time] Counts from the next request on.
  void allowHosts(std::vector<std::string> names);

  // Before the server starts. `server` is the one that this answers for: /metrics shows its counters, and
  // events of the cluster wake those who wait there.
  void attach(const HttpServer& server);
  // Before the server starts: what nodes ask each other passes `gate`, which outlives this.
  void guardBy(const PeerAuthFilter& gate) { memberGate_ = &gate; }
  // Before the server starts: the time of each answer goes to `metrics`, which outlives this.
  void measure(MetricsSink& metrics) { metricsSink_ = &metrics; }
  Router& router() { return router_; }  // for further resources

  std::variant<BodyLimit, Response> admit(const Request& head) override;
  void handle(const Request& request, Responder& responder) override;
  Position position() const override;

 private:
  void measure(const Route& route, Responder& responder);

  ClusterApi& cluster_;
  Published<std::vector<std::string>> allowedHosts_;
  const PeerAuthFilter* memberGate_ = nullptr;
  MetricsSink* metricsSink_ = nullptr;
  std::map<const Route*, Timing*> timings_;  // of routes that were asked for
  Router router_;
  AccessGate gate_;
  TopologyCache topology_;
  HealthHandler health_;
  ClusterHandler clusterHandler_;
  ConsensusHandler consensus_;
  MetricsHandler metrics_;
  JoinHandler join_;
  KvHandler kv_;
  LookupHandler lookup_;
  StatusHandler status_;
  PartitionsHandler partitions_;
  RebalanceHandler rebalance_;
  SettingsHandler rebalanceSettings_, clusterSettings_;
  NodesHandler nodes_;
  StoresHandler stores_;
  EventsHandler events_;
  SessionsHandler sessions_;
  SnapshotHandler snapshot_;
  UpgradeHandler upgrade_;
  AccessHandler accessHandler_;
};

}  // namespace clusterkit::http
