// The Consul-compatible HTTP API, which has a port of its own. It puts the handlers of all resources on one
// router.
#pragma once

#include <memory>
#include <string>

#include "api/common/access_gate.hpp"
#include "api/common/state_feed.hpp"
#include "consul/wire/options.hpp"
#include "facade/service_api.hpp"
#include "http/server/http_server.hpp"
#include "http/server/request_handler.hpp"

namespace clusterkit::consul {

// The server calls it on its HTTP loop.
class Api final : public http::RequestHandler {
 public:
  // `cluster` and `services` must outlive this object, which must outlive every callback that it passes to
  // `cluster`.
  Api(const facade::Cluster& cluster, facade::ServiceApi& services, Options options,
      std::shared_ptr<http::AccessControl> access);

  const http::Router& router() const { return router_; }
  // Makes changes of the cluster wake the blocking queries of `server`. Call it before the server starts.
  void attach(const http::HttpServer& server) { http::wakeOnChanges(cluster_, server); }

  std::variant<http::BodyLimit, http::Response> admit(const http::Request& head) override;
  std::optional<std::variant<http::BodyLimit, http::Response>> tryAdmit(const http::Request& head) override;
  void catchUp(http::Responder& responder) override { http::catchUpForAccess(cluster_, responder); }
  void handle(const http::Request& request, http::Responder& responder) override;
  http::Position position() const override;
  http::ErrorWriter errors() const override;

 private:
  std::variant<http::BodyLimit, http::Response> admitBy(http::Freshness freshness, const http::Request& head);

  const std::string datacenter_;
  const facade::Cluster& cluster_;
  http::Router router_;
  http::AccessGate gate_;
};

}  // namespace clusterkit::consul
