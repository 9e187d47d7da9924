// The whole API: every resource's handler on one router. Give it to an HttpServer.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "host/metrics.hpp"
#include "http/access_gate.hpp"
#include "http/access_handler.hpp"
#include "http/cluster_handler.hpp"
#include "http/consensus_handler.hpp"
#include "http/events_handler.hpp"
#include "http/health_handler.hpp"
#include "http/http_server.hpp"
#include "http/join_handler.hpp"
#include "http/kv_handler.hpp"
#include "http/lookup_handler.hpp"
#include "http/member_gate.hpp"
#include "http/metrics_handler.hpp"
#include "http/nodes_handler.hpp"
#include "http/partitions_handler.hpp"
#include "http/rebalance_handler.hpp"
#include "http/request_handler.hpp"
#include "http/sessions_handler.hpp"
#include "http/settings_handler.hpp"
#include "http/snapshot_handler.hpp"
#include "http/status_handler.hpp"
#include "http/stores_handler.hpp"
#include "http/upgrade_handler.hpp"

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
  void guardBy(const MemberGate& gate) { memberGate_ = &gate; }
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
  const MemberGate* memberGate_ = nullptr;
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
