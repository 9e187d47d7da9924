#include "node/frontends/access_control.hpp"

#include <system_error>

#include "config/machine.hpp"
#include "node/frontends/operator_token.hpp"

namespace clusterkit {
namespace {

http::HostNames hostNamesOf(const Settings& settings) {
  std::vector<Address> own = settings.cluster.seeds;
  own.append_range(settings.http.alsoListen);
  own.push_back(settings.http.listen);
  own.push_back(settings.http.advertise.value_or(settings.http.listen));
  if (settings.consul.listen) own.push_back(*settings.consul.listen);
  http::HostNames hosts{settings.http.allowedHosts, settings.dns.listen ? settings.dns.domain : ""};
  hosts.names.push_back(systemHostName());
  for (const Address& address : own) {
    hosts.names.push_back(address.host);
    if (std::string service = http::serviceOfPod(address.host); !service.empty())
      hosts.names.push_back(std::move(service));
  }
  return hosts;
}

}  // namespace

void configureAccess(http::AccessControl& control, const Settings& settings) {
  const HttpSettings& http = settings.http;
  control.limits.setMaxWritesPerSecond(http.maxWritesPerSecond);
  control.settings.publish(std::make_unique<const http::AccessSettings>(
      http::AccessSettings{.hosts = hostNamesOf(settings),
                           .listsHosts = !http.allowedHosts.empty(),
                           .servesPlain = http.tls.certificate.empty() || http.alsoPlain ||
                                          (settings.consul.listen && !settings.consul.tls),
                           .hasSecret = !settings.cluster.secrets.empty(),
                           .requiresCertificates = http.tlsClients == tls::ClientCertificates::Required}));
}

std::shared_ptr<http::AccessControl> makeAccessControl(const Settings& settings, Log& log) {
  auto control =
      std::make_shared<http::AccessControl>([&log](const std::string& client, std::string_view what) {
        log.warn("client_limited", {{"client", client}, {"limit", what}});
      });
  configureAccess(*control, settings);
  try {
    OperatorToken token = writeOperatorToken(settings.node.dataDir, settings.node.id);
    control->operatorName = std::move(token.name);
    control->operatorHash = std::move(token.secretHash);
  } catch (const std::system_error& error) {
    log.warn("no_operator_token",
             {{"folder", settings.node.dataDir.string()}, {"reason", error.code().message()}});
  }
  return control;
}

}  // namespace clusterkit
