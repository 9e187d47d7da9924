// The ports on which a node serves its clients.
#pragma once

#include <deque>
#include <functional>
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

// Frontends owns the servers of the HTTP API, Consul's API and DNS. Use it on the thread that starts or stops
// the node, unless a function says otherwise.
class Frontends {
 public:
  struct Parts {
    facade::Backends backends;
    const Coordinator& coordinator;
    MetricsSink& metrics;
    const http::PeerAuthFilter& peerAuth;
    const PeerClient& peers;
    // See http::AccessControl for these two.
    AccessMode initialMode = AccessMode::Protected;
    std::function<http::Machine(std::string_view address)> machineOf;
  };

  // Reads the TLS files, and throws ConfigError if they cannot be used. Both arguments must outlive the
  // object.
  Frontends(const Settings& settings, Log& log);

  // Opens all configured ports and starts their threads. Throws NodeFailure if a port cannot be opened.
  // Everything that `parts` refers to must outlive this object.
  void start(const Parts& parts);
  // Applies the current settings after a reload. `tls` is the context made from them, or null without TLS.
  // Call it on the node loop.
  void reconfigure(std::shared_ptr<tls::ServerContext> tls);
  // Stops the servers. It may be called even if start() has failed or was never called.
  void stop();

  // Returns the counters of the API's server. Call it after start().
  const http::HttpStats& httpStats() const { return server_->stats(); }
  // Returns the validity periods of the certificate that new clients get and of the next CA to expire. The
  // list is empty without TLS. It may be called on any thread.
  std::vector<facade::CertificateEnd> certificates() const;

 private:
  http::ServerOptions withWriteWindow(http::ServerOptions options) const;

  const Settings& settings_;
  Log& log_;
  mutable std::mutex tlsMutex_;
  // After start(), tlsMutex_ guards this pointer.
  std::shared_ptr<tls::ServerContext> tls_;
  // Both HTTP ports share this window.
  const std::shared_ptr<http::WriteWindow> writes_ = std::make_shared<http::WriteWindow>();
  std::shared_ptr<http::AccessControl> access_;
  std::shared_ptr<http::Inquiries> inquiries_;
  // Each thread of the server has its own Api.
  std::deque<http::Api> apis_;
  std::unique_ptr<http::HttpServer> server_;
  // The next three are null if their port is not configured.
  std::unique_ptr<consul::Api> consulApi_;
  std::unique_ptr<http::HttpServer> consul_;
  std::unique_ptr<dns::Server> dns_;
};

}  // namespace clusterkit
