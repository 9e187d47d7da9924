#include "node/consul_port.hpp"

#include "base/version.hpp"
#include "node/listening.hpp"
#include "node/settings_view.hpp"

namespace clusterkit {

ConsulPort::ConsulPort(const Settings& settings, http::ClusterApi& cluster, http::ServiceApi& services,
                       std::shared_ptr<http::AccessControl> access, std::vector<std::string> allowedHosts,
                       std::shared_ptr<tls::ServerContext> tls)
    : api_(cluster, services, {settings.consul.datacenter, kVersion}, std::move(access),
           std::move(allowedHosts)),
      server_(listenFor(consulServerOptions(settings, std::move(tls)), {&api_}, "[consul] listen: ")) {
  api_.attach(*server_);
}

void ConsulPort::take(const Settings& settings, std::vector<std::string> allowedHosts,
                      std::shared_ptr<tls::ServerContext> tls) {
  server_->limit(consulServerOptions(settings, std::move(tls)));
  api_.allowHosts(std::move(allowedHosts));
}

}  // namespace clusterkit
