#include "node/settings_view.hpp"

namespace clusterkit {

std::string advertisedHttp(const HttpSettings& settings) {
  return toString(settings.advertise.value_or(settings.boundAddress()));
}

http::ClientAccess clientAccessOf(const HttpSettings& settings) {
  using http::Scheme;
  http::ClientAccess access;
  if (settings.tls.certificate.empty()) return access;
  access.scheme = settings.alsoPlain ? Scheme::TlsOrPlain : Scheme::Tls;
  access.authorities = settings.tls.authorities;
  access.certificate = settings.tls.certificate;
  access.key = settings.tls.key;
  return access;
}

ClusterFacts clusterFacts(const Settings& settings) {
  ClusterFacts facts;
  facts.name = settings.cluster.name;
  facts.partitionCount = settings.cluster.partitionCount;
  facts.strategy = settings.rebalance.strategy;
  static_cast<ChangeableFacts&>(facts) = settings.cluster.initial;
  if (facts.serviceQuotaBytes == kDefaultServiceQuota) facts.serviceQuotaBytes = 0;
  facts.eventsRetain = settings.events.retain;
  return facts;
}

ServiceSpec serviceSpec(const ServiceSettings& settings) {
  ServiceSpec spec = settings.record.spec;
  if (spec.id == spec.service) spec.id.clear();  // The node's record omits the default ID.
  return spec;
}

std::uint64_t filesBesideChecks(const HttpSettings& http) {
  // Of the store, the transport, the plugins and their children; clients' connections come on top.
  constexpr std::uint64_t kOwnFiles = 256, kFilesPerHttpThread = 4;
  return http.maxConnections + kOwnFiles + http.threads * kFilesPerHttpThread;
}

ConfiguredServices configuredServices(const Settings& settings) {
  ConfiguredServices configured{{}, settings.checks, filesBesideChecks(settings.http)};
  if (const auto limit = static_cast<Duration::rep>(settings.http.maxWritesPerSecond); limit > 0)
    configured.minStatusInterval = Duration(std::chrono::seconds(1)) / limit;
  for (const ServiceSettings& one : settings.services) {
    configured.services.emplace_back(one.record).node = settings.node.id;
    for (const std::string& check : one.ownHostChecks) configured.rules.ownHostChecks.push_back(check);
  }
  return configured;
}

ControllerOptions controllerOptions(const Settings& settings) {
  ControllerOptions out;
  out.healthChecks = settings.health.enabled ? HealthChecks::Enabled : HealthChecks::Disabled;
  out.health.interval = settings.health.interval;
  out.health.timeout = settings.health.timeout;
  out.health.threshold = settings.health.threshold;
  out.rebalance = settings.rebalance.policy;
  out.finishUpgradeAfter = settings.cluster.finishUpgradeAfter;
  return out;
}

}  // namespace clusterkit
