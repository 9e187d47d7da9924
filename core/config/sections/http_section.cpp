#include "config/sections/http_section.hpp"

#include <algorithm>
#include <utility>

#include "config/sections/keys.hpp"
#include "config/sections/listen_list.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<HttpSettings> kHttpKeys[] = {
    withoutBlanks(requiredOption("listen", CK_TYPE_LIST,
                                 "host:port of the HTTP API, or several; a bare :8080 means 127.0.0.1:8080")),
    withoutBlanks(option("advertise", CK_TYPE_STRING, nullptr,
                         "host:port at which others reach this node; defaults to the entry of listen that is "
                         "not loopback, and is required if there are several, or a wildcard")),
    choiceOption("ip_format", "address|port", "address",
                 "Format of a node's ip in GET /cluster: host:port, or only :port for clients of the Go "
                 "library (see docs/develop/from-go.md)"),
    into<&HttpSettings::allowedHosts>(reloadable(
        withoutBlanks(option("allowed_hosts", CK_TYPE_LIST, "",
                             "Further host names that clients without TLS or a token may use, such as a "
                             "proxy's; addresses and the names of this node and its seeds always work")))),
    into<&HttpSettings::tls, &tls::Files::certificate>(
        reloadable(option("tls_certificate", CK_TYPE_PATH, nullptr,
                          "PEM file with this node's certificate and any intermediate CAs; if set, clients "
                          "must use TLS. Changed files take effect within a second"))),
    into<&HttpSettings::tls, &tls::Files::key>(
        reloadable(option("tls_key", CK_TYPE_PATH, nullptr, "PEM file with the key of tls_certificate"))),
    into<&HttpSettings::tls, &tls::Files::authorities>(reloadable(
        option("tls_authorities", CK_TYPE_PATH, nullptr,
               "PEM file with the CAs that sign node and client certificates; the system's CAs if not set"))),
    reloadable(choiceOption("tls_clients", "none|optional|required", "none",
                            "Whether clients present a certificate signed by a CA in tls_authorities")),
    into<&HttpSettings::alsoPlain>(
        reloadable(option("also_plain", CK_TYPE_BOOL, "false",
                          "Whether plain HTTP is served too, for enabling TLS on a running cluster"))),
    into<&HttpSettings::threads>(option(
        "threads", CK_TYPE_INT, "1",
        "Threads that serve clients; more than 1 help only with reads, on a machine with idle cores", 1, 64)),
    into<&HttpSettings::maxTargetSize>(reloadable(
        option("max_target_size", CK_TYPE_SIZE, "16KiB", "Maximum length of the request target", 256, kMiB))),
    into<&HttpSettings::maxHeaderSize>(reloadable(option(
        "max_header_size", CK_TYPE_SIZE, "8KiB", "Maximum total size of a request's headers", kKiB, kMiB))),
    into<&HttpSettings::maxHeaders>(reloadable(
        option("max_headers", CK_TYPE_INT, "100", "Maximum number of request headers", 10, 10'000))),
    into<&HttpSettings::maxBodySize>(
        reloadable(option("max_body_size", CK_TYPE_SIZE, "64MiB",
                          "Maximum size of a request body on any route; each route also has its own limit, "
                          "such as 4MiB for a transaction",
                          kKiB, 64 * kMiB))),
    into<&HttpSettings::maxConnections>(
        reloadable(option("max_connections", CK_TYPE_INT, "4096", "Open connections", 1, 1'000'000))),
    into<&HttpSettings::maxConnectionsPerSource>(
        reloadable(option("max_connections_per_source", CK_TYPE_INT, "1024",
                          "Maximum open connections per client address", 1, 1'000'000))),
    into<&HttpSettings::maxBodyMemory>(
        reloadable(option("max_body_memory", CK_TYPE_SIZE, "256MiB", "Maximum memory for all request bodies",
                          kMiB, 64 * kGiB))),
    into<&HttpSettings::maxResponseMemory>(reloadable(
        option("max_response_memory", CK_TYPE_SIZE, "256MiB",
               "Maximum memory for unread responses of 64 KiB or more; one client address may use half of it",
               kMiB, 64 * kGiB))),
    into<&HttpSettings::maxStreamBacklog>(reloadable(
        option("max_stream_backlog", CK_TYPE_SIZE, "256KiB",
               "Maximum unread bytes of an event stream; at the limit the stream waits for its client",
               16 * kKiB, 64 * kMiB))),
    into<&HttpSettings::maxWritesPerSecond>(reloadable(
        option("max_writes_per_second", CK_TYPE_INT, "0",
               "Maximum write requests per second and client address, except renewals and TTL reports; 0: no "
               "limit",
               0, 1'000'000))),
    into<&HttpSettings::requestTimeout>(reloadable(
        option("request_timeout", CK_TYPE_DURATION, "10s",
               "Timeout for receiving a request, from its first byte to its last", kMillisecond, kHour))),
    into<&HttpSettings::answerTimeout>(reloadable(option(
        "answer_timeout", CK_TYPE_DURATION, "30s", "Timeout for producing a response", kMillisecond, kHour))),
    into<&HttpSettings::writeTimeout>(reloadable(
        option("write_timeout", CK_TYPE_DURATION, "20s",
               "Timeout for a client that has stopped reading its response", kMillisecond, kHour))),
    into<&HttpSettings::idleTimeout>(reloadable(option(
        "idle_timeout", CK_TYPE_DURATION, "60s", "Timeout for an idle connection", kMillisecond, kHour))),
};

void readAddresses(const CheckedOptions& options, HttpSettings& http) {
  std::vector<Address> entries = readListenList(options);
  if (entries.empty())
    throw options.fault("listen", "is not an address; allowed: host:port, [IPv6]:port or :port");
  auto main = entries.begin();
  if (options.has("advertise")) {
    const Address advertised = readReachable(options, "advertise");
    const auto same = std::ranges::find(entries, advertised.host, &Address::host);
    if (same != entries.end() && !same->isLoopback()) main = same;
    http.advertise = advertised;
  } else if (main->isWildcard()) {
    throw options.fault(
        "listen", "is every address of this machine, so 'advertise' must say which one others connect to");
  } else if (entries.size() > 1 && !entries[1].isLoopback()) {
    throw options.fault(
        "listen",
        "has several addresses that are not loopback, so 'advertise' must say which one others connect to");
  }
  http.listen = *main;
  entries.erase(main);
  http.alsoListen = std::move(entries);
}

void readTls(const CheckedOptions& options, HttpSettings& http) {
  using tls::ClientCertificates;
  const std::string& clients = options.text("tls_clients");
  http.tlsClients = clients == "required"   ? ClientCertificates::Required
                    : clients == "optional" ? ClientCertificates::Optional
                                            : ClientCertificates::None;
  if (http.tls.key.empty() && !http.tls.certificate.empty())
    throw options.fault("tls_certificate", "has no tls_key beside it; allowed: both or none");
  if (http.tls.certificate.empty() && !http.tls.key.empty())
    throw options.fault("tls_key", "has no tls_certificate beside it; allowed: both or none");
  if (http.tlsClients == ClientCertificates::None) return;
  if (http.tls.certificate.empty() || http.tls.authorities.empty())
    throw options.fault("tls_clients",
                        "needs tls_certificate, tls_key and tls_authorities; allowed without them: none");
}

}  // namespace

SectionSchema httpSection() {
  return {"http", false, SectionOwner::Core, "The HTTP API and its limits.", rowsOf(kHttpKeys)};
}

HttpSettings readHttp(const CheckedOptions& options) {
  auto http = readKeys(kHttpKeys, options);
  readAddresses(options, http);
  http.ipFormat = options.text("ip_format") == "port" ? http::IpFormat::Port : http::IpFormat::Address;
  readTls(options, http);
  return http;
}

}  // namespace clusterkit
