// The HTTP API that Consul's clients speak, on a port of its own: every resource's handler on one router.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "api/common/access_gate.hpp"
#include "consul/wire/options.hpp"
#include "facade/service_api.hpp"
#include "http/server/http_server.hpp"
#include "http/server/request_handler.hpp"

namespace clusterkit::consul {

class Api final : public http::RequestHandler {
 public:
  // What is given outlives it, and it outlives every callback given to `cluster`. `allowedHosts`: as of http::Api.
  Api(const facade::Cluster& cluster, facade::ServiceApi& services, Options options,
      std::shared_ptr<http::AccessControl> access, std::vector<std::string> allowedHosts = {});

  // [any, one thread at a time] Counts from the next request on.
  void allowHosts(std::vector<std::string> names);
  const http::Router& router() const { return router_; }
  // Before the server starts: changes of the cluster wake those who wait there.
  void attach(const http::HttpServer& server) { cluster_.reader.onChanges(server.signaller()); }

  std::variant<http::BodyLimit, http::Response> admit(const http::Request& head) override;
  void handle(const http::Request& request, http::Responder& responder) override;
  http::Position position() const override;
  http::ErrorWriter errors() const override;

 private:
  const std::string datacenter_;
  const facade::Cluster& cluster_;
  Published<std::vector<std::string>> allowedHosts_;
  http::Router router_;
  http::AccessGate gate_;
};

}  // namespace clusterkit::consul
