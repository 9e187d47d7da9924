#include "config/sections/http_section.hpp"

#include "config/sections/keys.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<HttpSettings> kHttpKeys[] = {
    withoutBlanks(requiredOption("listen", CK_TYPE_STRING,
                                 "host:port of the HTTP API; a bare :8080 means 127.0.0.1:8080")),
    withoutBlanks(option(
        "advertise", CK_TYPE_STRING, nullptr,
        "host:port that others reach this node by; listen if not set, required if listen is a wildcard")),
    choiceOption("ip_format", "address|port", "address",
                 "How GET /cluster writes the ip of a node: host:port, or only :port for clients of the Go "
                 "library; docs/go-library.md says what else these need"),
    into<&HttpSettings::allowedHosts>(reloadable(withoutBlanks(option(
        "allowed_hosts", CK_TYPE_LIST, "",
        "Host names that a request may carry, against DNS rebinding; addresses, localhost and the name in "
        "advertise always pass; none: all")))),
    into<&HttpSettings::tls, &tls::Files::certificate>(reloadable(
        option("tls_certificate", CK_TYPE_PATH, nullptr,
               "PEM file with this node's certificate and those between it and its authority; with it, "
               "clients have to use TLS. Changed files are used within a second"))),
    into<&HttpSettings::tls, &tls::Files::key>(
        reloadable(option("tls_key", CK_TYPE_PATH, nullptr, "PEM file with the key of tls_certificate"))),
    into<&HttpSettings::tls, &tls::Files::authorities>(reloadable(
        option("tls_authorities", CK_TYPE_PATH, nullptr,
               "PEM file with the authorities that sign the certificates of nodes and clients; those of "
               "the system if not set"))),
    reloadable(choiceOption("tls_clients", "none|optional|required", "none",
                            "Whether clients show a certificate, signed by one of tls_authorities")),
    into<&HttpSettings::alsoPlain>(reloadable(
        option("also_plain", CK_TYPE_BOOL, "false",
               "Whether clients without TLS are served, too: while a running cluster takes up TLS"))),
    into<&HttpSettings::threads>(option(
        "threads", CK_TYPE_INT, "1",
        "Threads that serve clients; more than 1 help only with reads, on a machine with idle cores", 1, 64)),
    into<&HttpSettings::maxTargetSize>(
        reloadable(option("max_target_size", CK_TYPE_SIZE, "16KiB", "Longest request target", 256, kMiB))),
    into<&HttpSettings::maxHeaderSize>(reloadable(option(
        "max_header_size", CK_TYPE_SIZE, "8KiB", "All header lines of a request together", kKiB, kMiB))),
    into<&HttpSettings::maxHeaders>(
        reloadable(option("max_headers", CK_TYPE_INT, "100", "Header lines of a request", 10, 10'000))),
    into<&HttpSettings::maxBodySize>(
        reloadable(option("max_body_size", CK_TYPE_SIZE, "2MiB", "Longest request body", kKiB, 64 * kMiB))),
    into<&HttpSettings::maxConnections>(
        reloadable(option("max_connections", CK_TYPE_INT, "4096", "Open connections", 1, 1'000'000))),
    into<&HttpSettings::maxConnectionsPerSource>(
        reloadable(option("max_connections_per_source", CK_TYPE_INT, "1024",
                          "Open connections per client address", 1, 1'000'000))),
    into<&HttpSettings::maxBodyMemory>(reloadable(option(
        "max_body_memory", CK_TYPE_SIZE, "256MiB", "Request bodies in memory at one time", kMiB, 64 * kGiB))),
    into<&HttpSettings::maxResponseMemory>(reloadable(option(
        "max_response_memory", CK_TYPE_SIZE, "256MiB",
        "Responses of 64 KiB and more that clients have not read yet; one client address gets half of it",
        kMiB, 64 * kGiB))),
    into<&HttpSettings::maxStreamBacklog>(reloadable(option(
        "max_stream_backlog", CK_TYPE_SIZE, "256KiB",
        "Bytes that a stream of events may have sent and its client not yet read; then it waits for the "
        "client",
        16 * kKiB, 64 * kMiB))),
    into<&HttpSettings::maxWritesPerSecond>(reloadable(
        option("max_writes_per_second", CK_TYPE_INT, "0",
               "Requests per client address and second that change something; 0: no limit", 0, 1'000'000))),
    into<&HttpSettings::requestTimeout>(
        reloadable(option("request_timeout", CK_TYPE_DURATION, "10s",
                          "Longest time from the first byte of a request to its last", kMillisecond, kHour))),
    into<&HttpSettings::answerTimeout>(
        reloadable(option("answer_timeout", CK_TYPE_DURATION, "30s",
                          "Longest time until a request is answered", kMillisecond, kHour))),
    into<&HttpSettings::writeTimeout>(reloadable(
        option("write_timeout", CK_TYPE_DURATION, "20s",
               "Longest time that a client may take no bytes of its answer", kMillisecond, kHour))),
    into<&HttpSettings::idleTimeout>(
        reloadable(option("idle_timeout", CK_TYPE_DURATION, "60s",
                          "Longest time between two requests of a connection", kMillisecond, kHour))),
};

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
  http.listen = readAddress(options, "listen");
  if (options.has("advertise")) {
    http.advertise = readReachable(options, "advertise");
  } else if (http.listen.isWildcard()) {
    throw options.fault(
        "listen", "is every address of this machine, so 'advertise' must say which one others connect to");
  }
  http.ipFormat = options.text("ip_format") == "port" ? http::IpFormat::Port : http::IpFormat::Address;
  readTls(options, http);
  return http;
}

}  // namespace clusterkit
