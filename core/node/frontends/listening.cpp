#include "node/frontends/listening.hpp"

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "base/text.hpp"
#include "net/lookup.hpp"

namespace clusterkit {
namespace {

std::chrono::milliseconds ms(Duration d) { return std::chrono::duration_cast<std::chrono::milliseconds>(d); }

std::vector<std::string> textsOf(const std::vector<Address>& addresses) {
  std::vector<std::string> texts;
  texts.reserve(addresses.size());
  for (const Address& address : addresses) texts.push_back(toString(address));
  return texts;
}

dns::ServerOptions dnsServerOptions(const Settings& settings, Log& log) {
  const auto ttl = std::chrono::duration_cast<std::chrono::seconds>(settings.dns.ttl).count();
  dns::ServerOptions options{settings.dns.listen.value_or(Address{"localhost"}),
                             {dns::labelsOf(settings.dns.domain), settings.consul.datacenter,
                              settings.node.id, static_cast<std::uint32_t>(ttl)},
                             settings.dns.recursors,
                             [&log](const std::string& host, const std::string& problem) {
                               log.warn("dns_lookup_failed", {{"host", host}, {"reason", problem}});
                             }};
  options.alsoListen = settings.dns.alsoListen;
  return options;
}

}  // namespace

std::string listenText(const Address& first, const std::vector<Address>& others) {
  return toString(first) + (others.empty() ? "" : ", " + joined(textsOf(others)));
}

http::ServerOptions serverOptions(const HttpSettings& settings, std::shared_ptr<tls::ServerContext> tls) {
  http::ServerOptions out;
  out.listen = toString(settings.boundAddress());
  out.alsoListen = textsOf(settings.alsoListen);
  out.tls = std::move(tls);
  out.alsoPlain = settings.alsoPlain;
  // The probes of an orchestrator have no client certificate.
  out.plainPaths = {"/health", "/livez", "/readyz"};
  out.parser.targetBytes = settings.maxTargetSize;
  out.parser.headerBytes = settings.maxHeaderSize;
  out.parser.headerCount = settings.maxHeaders;
  out.parser.bodyBytes = settings.maxBodySize;
  out.maxConnections = settings.maxConnections;
  out.maxConnectionsPerSource = settings.maxConnectionsPerSource;
  out.reservesDescriptors = true;
  out.bodyBytesInFlight = settings.maxBodyMemory;
  out.responseBytes = settings.maxResponseMemory;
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
  out.alsoListen = textsOf(settings.consul.alsoListen);
  out.alsoPlain = false;
  out.plainPaths.clear();
  out.maxConnectionsPerSource = out.maxConnections;
  return out;
}

std::unique_ptr<http::HttpServer> listenFor(const http::ServerOptions& options,
                                            const std::vector<http::RequestHandler*>& handlers,
                                            const std::string& where) {
  try {
    return std::make_unique<http::HttpServer>(options, handlers);
  } catch (const http::ListenError& error) {
    using Reason = http::ListenError::Reason;
    const bool mayPass = error.reason() == Reason::AddressInUse || error.reason() == Reason::NotThere;
    throw NodeFailure(mayPass ? kExitAddressInUse : kExitConfiguration, where + error.what());
  }
}

std::unique_ptr<dns::Server> dnsServer(const Settings& settings, const Coordinator& coordinator, Log& log) {
  const std::string where =
      "[dns] listen = " + listenText(*settings.dns.listen, settings.dns.alsoListen) + ": ";
  try {
    return std::make_unique<dns::Server>(
        dnsServerOptions(settings, log),
        [&coordinator](dns::Zone& zone, const dns::Question& question) {
          return zone.answer(*coordinator.state(), question);
        },
        [&coordinator] { return dns::Zone::changedAt(*coordinator.state()); });
  } catch (const std::system_error& error) {
    const bool mayPass =
        error.code() == std::errc::address_in_use || error.code() == std::errc::address_not_available;
    throw NodeFailure(mayPass ? kExitAddressInUse : kExitConfiguration, where + error.code().message());
  } catch (const net::LookupError& error) {
    throw NodeFailure(kExitAddressInUse, where + error.what());
  } catch (const std::runtime_error& error) {
    throw NodeFailure(kExitConfiguration, error.what());
  }
}

}  // namespace clusterkit
