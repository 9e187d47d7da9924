// The port for tools that speak Consul's HTTP API. [ctl]
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "config/settings.hpp"
#include "consul/api.hpp"
#include "http/server/http_server.hpp"

namespace clusterkit {

class ConsulPort {
 public:
  // Listens at once, and throws NodeFailure. What is given outlives it.
  ConsulPort(const Settings& settings, http::ClusterApi& cluster, http::ServiceApi& services,
             std::shared_ptr<http::AccessControl> access, std::vector<std::string> allowedHosts,
             std::shared_ptr<tls::ServerContext> tls);

  void start() { server_->start(); }
  void stop() { server_->stop(); }
  // After a reload. [loop]
  void take(const Settings& settings, std::vector<std::string> allowedHosts,
            std::shared_ptr<tls::ServerContext> tls);

 private:
  consul::Api api_;
  std::unique_ptr<http::HttpServer> server_;
};

}  // namespace clusterkit
