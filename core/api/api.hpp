// The whole API: every resource's handler on one router. Give it to an HttpServer.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "api/admin/routes.hpp"
#include "api/common/access_gate.hpp"
#include "http/server/http_server.hpp"
#include "http/server/request_handler.hpp"
#include "join/peer_auth_filter.hpp"
#include "runtime/metrics.hpp"

namespace clusterkit {
class PeerClient;
}

namespace clusterkit::http {

class Inquiries;

class Api : public RequestHandler {
 public:
  // The backends outlive it, and it outlives every callback given to them: stop the server, then the node,
  // then let go of this.
  explicit Api(const Backends& backends, IpFormat ipFormat = IpFormat::Address,
               std::shared_ptr<AccessControl> access = std::make_shared<AccessControl>(),
               std::shared_ptr<Inquiries> inquiries = nullptr);
  // One for all Apis of a node. `peers` outlives it; null, as for an Api that is given none: no other node is asked.
  static std::shared_ptr<Inquiries> makeInquiries(const Backends& backends, const PeerClient* peers,
                                                  const std::shared_ptr<AccessControl>& access);

  // Before the server starts. `server` is the one that this answers for: /metrics shows its counters, and
  // events of the cluster wake those who wait there.
  void attach(const HttpServer& server);
  // Before the server starts: what nodes ask each other passes `gate`, which outlives this.
  void guardBy(const PeerAuthFilter& gate) { memberGate_ = &gate; }
  // Before the server starts: the time of each answer goes to `metrics`, which outlives this.
  void measure(MetricsSink& metrics) { metricsSink_ = &metrics; }
  const Router& router() const { return router_; }

  std::variant<BodyLimit, Response> admit(const Request& head) override;
  std::optional<std::variant<BodyLimit, Response>> tryAdmit(const Request& head) override;
  void catchUp(Responder& responder) override { catchUpForAccess(cluster_, responder); }
  void handle(const Request& request, Responder& responder) override;
  Position position() const override;
  void addHeaders(const Request& request, Response& response) const override;

 private:
  std::variant<BodyLimit, Response> admitBy(Freshness freshness, const Request& head);
  void measure(const Route& route, Responder& responder);

  const Cluster& cluster_;
  const PeerAuthFilter* memberGate_ = nullptr;
  MetricsSink* metricsSink_ = nullptr;
  std::map<const Route*, Timing*> timings_;  // of routes that were asked for
  Router router_;
  AccessGate gate_;
  TopologyCache topology_;
  ServerMeters meters_;
};

}  // namespace clusterkit::http
