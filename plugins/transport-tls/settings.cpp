#include "settings.hpp"

#include "net/endpoint.hpp"

namespace clusterkit::tls_transport {
namespace {

constexpr std::int64_t kKiB = 1024, kMiB = 1024 * kKiB;

template <class Read>
auto readOption(const char* name, Read read) try {
  return read();
} catch (const Error& error) {
  throw Error(error.status(), std::string(name) + ": " + error.what());
}

}  // namespace

const ck_option options[] = {
    requiredOption("certificate", CK_TYPE_PATH,
                   "PEM file with this node's certificate, then any intermediate CAs; read again when it "
                   "changes. Without these three files a node takes those of [http]"),
    requiredOption("key", CK_TYPE_PATH,
                   "PEM file with the key of the certificate; read again when it changes"),
    requiredOption("authorities", CK_TYPE_PATH,
                   "PEM file with the CAs that sign the nodes' certificates; read again when it changes"),
    option("listen", CK_TYPE_STRING, "127.0.0.1:0",
           "host:port to accept other nodes on; without a host 127.0.0.1, port 0 takes a free one"),
    option("advertise", CK_TYPE_STRING, nullptr,
           "host or host:port that the others connect to; needed when listen is a wildcard"),
    option("max_message", CK_TYPE_SIZE, "64MiB", "the largest message that is sent or accepted", 64 * kKiB,
           1024 * kMiB),
    option("control_queue", CK_TYPE_SIZE, "4MiB", "size of the send queue per peer for the control lane",
           64 * kKiB, 1024 * kMiB),
    option("log_queue", CK_TYPE_SIZE, "64MiB", "size of the send queue per peer for the log lane", 64 * kKiB,
           4096 * kMiB),
    option("bulk_queue", CK_TYPE_SIZE, "64MiB", "size of the send queue per peer for the bulk lane",
           64 * kKiB, 4096 * kMiB),
    option("heartbeat_interval", CK_TYPE_DURATION, "500ms",
           "keepalive interval; a connection is closed after three probes without a response",
           50 * kMillisecond, 10 * kSecond),
    endOfOptions};

Settings readSettings(const Config& config) {
  const auto file = [&](const char* name) {
    if (config.str(name).empty())
      throw Error(CK_INVALID, std::string(name) + ": not set; allowed: a PEM file");
    return config.str(name);
  };
  Settings settings;
  settings.files.certificate = file("certificate");
  settings.files.key = file("key");
  settings.files.authorities = file("authorities");
  const std::string listen = config.str("listen");
  settings.listen =
      readOption("listen", [&] { return net::parseEndpoint(listen.empty() ? ":0" : listen, "127.0.0.1"); });
  settings.advertise = config.str("advertise");
  readOption("advertise", [&] { return net::advertisedEndpoint(settings.listen, settings.advertise); });
  net::requireDialable(settings.listen, settings.advertise);
  settings.maxMessage = config.size("max_message");
  settings.queueBytes[CK_LANE_CONTROL] = config.size("control_queue");
  settings.queueBytes[CK_LANE_LOG] = config.size("log_queue");
  settings.queueBytes[CK_LANE_BULK] = config.size("bulk_queue");
  settings.heartbeat = config.size("heartbeat_interval");
  return settings;
}

}  // namespace clusterkit::tls_transport
