// The ports of a node for its clients: the HTTP API, Consul's API, DNS. [ctl] unless tagged.
#pragma once

#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "api/api.hpp"
#include "cluster/replication/coordinator.hpp"
#include "config/settings.hpp"
#include "consul/api.hpp"
#include "dns/server.hpp"
#include "tls/server_context.hpp"

namespace clusterkit {

class Frontends {
 public:
  struct Parts {
    facade::Backends backends;
    const Coordinator& coordinator;
    MetricsSink& metrics;
    const http::PeerAuthFilter& peerAuth;
    const PeerClient& peers;
    bool accessWasClosed = false;  // see AccessMemory
  };

  // Reads the certificates, and throws ConfigError. Both outlive it.
  Frontends(const Settings& settings, Log& log);

  // Returns when all ports answer. Throws NodeFailure. What `parts` refers to outlives this object.
  void start(const Parts& parts);
  // The settings have changed. `tls`: made of them; null: without TLS. [loop]
  void reconfigure(std::shared_ptr<tls::ServerContext> tls);
  void stop();

  const http::HttpStats& httpStats() const { return server_->stats(); }
  std::vector<facade::CertificateEnd> certificates() const;  // [any] those that new clients meet

 private:
  std::vector<std::string> allowedHosts() const;
  http::ServerOptions withWriteWindow(http::ServerOptions options) const;

  const Settings& settings_;
  Log& log_;
  mutable std::mutex tlsMutex_;
  std::shared_ptr<tls::ServerContext> tls_;  // guarded by tlsMutex_ after start()
  const std::shared_ptr<http::WriteWindow> writes_ =
      std::make_shared<http::WriteWindow>();  // of both HTTP ports
  std::shared_ptr<http::AccessControl> access_;
  std::shared_ptr<http::Inquiries> inquiries_;
  std::deque<http::Api> apis_;  // one for each thread of the server
  std::unique_ptr<http::HttpServer> server_;
  std::unique_ptr<consul::Api> consulApi_;  // these three are null when they are off
  std::unique_ptr<http::HttpServer> consul_;
  std::unique_ptr<dns::Server> dns_;
};

}  // namespace clusterkit
