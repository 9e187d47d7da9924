#include "node/settings_view.hpp"

#include <chrono>
#include <utility>

namespace clusterkit {
namespace {

std::chrono::milliseconds ms(Duration d) { return std::chrono::duration_cast<std::chrono::milliseconds>(d); }

}  // namespace

http::ServerOptions serverOptions(const HttpSettings& settings, std::shared_ptr<tls::ServerContext> tls) {
  http::ServerOptions out;
  out.listen = toString(settings.listen);
  out.tls = std::move(tls);
  out.alsoPlain = settings.alsoPlain;
  out.parser.targetBytes = settings.maxTargetSize;
  out.parser.headerBytes = settings.maxHeaderSize;
  out.parser.headerCount = settings.maxHeaders;
  out.parser.bodyBytes = settings.maxBodySize;
  out.maxConnections = settings.maxConnections;
  out.maxConnectionsPerSource = settings.maxConnectionsPerSource;
  out.bodyBytesInFlight = settings.maxBodyMemory;
  out.streamBacklogBytes = settings.maxStreamBacklog;
  out.requestTimeout = ms(settings.requestTimeout);
  out.answerTimeout = ms(settings.answerTimeout);
  out.writeTimeout = ms(settings.writeTimeout);
  out.idleTimeout = ms(settings.idleTimeout);
  return out;
}

http::ServerOptions consulServerOptions(const Settings& settings, std::shared_ptr<tls::ServerContext> tls) {
  http::ServerOptions out = serverOptions(settings.http, settings.consul.tls ? std::move(tls) : nullptr);
  out.listen = toString(settings.consul.listen.value_or(Address{"localhost"}));
  out.alsoPlain = false;
  out.maxConnectionsPerSource = out.maxConnections;
  out.parser.wantsLength = false;
  return out;
}

dns::ServerOptions dnsServerOptions(const Settings& settings) {
  const auto ttl = std::chrono::duration_cast<std::chrono::seconds>(settings.dns.ttl).count();
  return {settings.dns.listen.value_or(Address{"localhost"}),
          static_cast<std::uint32_t>(ttl),
          {dns::labelsOf(settings.dns.domain), settings.consul.datacenter, settings.node.id}};
}

std::string advertisedHttp(const HttpSettings& settings) {
  return toString(settings.advertise.value_or(settings.listen));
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
  facts.replicationFactor = settings.cluster.replicationFactor;
  facts.maxVoters = settings.cluster.maxVoters;
  facts.strategy = settings.rebalance.strategy;
  facts.valueQuotaBytes = settings.cluster.valueQuota;
  facts.eventsRetain = settings.events.retain;
  facts.idempotencyRetain = settings.cluster.idempotencyRetain;
  return facts;
}

ServiceSpec serviceSpec(const ServiceSettings& settings) {
  ServiceSpec spec;
  spec.service = settings.name;
  spec.address = settings.address.host;
  spec.port = settings.address.port;
  spec.tags = settings.tags;
  return spec;
}

ConfiguredServices configuredServices(const Settings& settings) {
  ConfiguredServices configured{{}, settings.checks};
  for (const ServiceSettings& one : settings.services) {
    ServiceRecord service = fixedService(settings.node.id, serviceSpec(one));
    // Until its first run, which comes within a second, the service counts as it did before it had a check.
    if (one.check) service.checks.push_back({*one.check, CheckStatus::Passing});
    configured.services.push_back(std::move(service));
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
