// The plugin's identity and its options. `clusterkitd --plugin-help consensus.etcd` prints them.
#include <clusterkit/reload.h>

#include <chrono>
#include <cstdint>
#include <string>

#include "etcd/etcd_engine.hpp"
#include "etcd/reloadable_engine.hpp"
#include "log/engine_consensus.hpp"
#include "net/url.hpp"

namespace clusterkit::etcd {
namespace {

LogSettings logSettingsOf(const Config& config) {
  constexpr std::size_t kMaxPrefix = 256;
  LogSettings settings;
  settings.prefix = config.str("prefix");
  while (settings.prefix.ends_with('/')) settings.prefix.pop_back();
  if (settings.prefix.empty() || settings.prefix.size() > kMaxPrefix || !isVisibleAscii(settings.prefix))
    throw Error(CK_INVALID,
                "prefix: '" + config.str("prefix").substr(0, 64) +
                    "'; allowed: up to 256 characters of ASCII without spaces, such as /clusterkit");
  settings.lease = std::chrono::duration_cast<std::chrono::seconds>(config.duration("lease"));
  if (settings.lease != config.duration("lease"))
    throw Error(CK_INVALID,
                "lease: " + std::to_string(config.duration("lease") / std::chrono::milliseconds(1)) +
                    "ms; allowed: whole seconds, as etcd counts them");
  settings.snapshotEntries = config.size("snapshot_entries");
  settings.snapshotBytes = config.size("snapshot_bytes");
  settings.maxEntry = config.size("max_entry");
  settings.maxUncommitted = config.size("max_uncommitted");
  return settings;
}

v3::Settings engineSettingsOf(const Config& config) {
  v3::Settings settings;
  settings.files.certificate = config.str("tls_certificate");
  settings.files.key = config.str("tls_key");
  settings.files.authorities = config.str("tls_authorities");
  settings.serverName = config.str("tls_server_name");
  settings.user = config.str("user");
  settings.password = config.str("password");
  settings.timeout = config.duration("timeout");
  settings.maxRequest = config.size("max_request");
  settings.quota = config.size("quota");
  settings.compact = config.flag("compact");
  return v3::withEndpoints(settings, config.list("endpoints"));
}

constexpr ck_option reloadable(ck_option row) {
  row.flags |= CK_OPTION_RELOADABLE;
  return row;
}

class EtcdConsensus final : public EngineConsensus {
  static constexpr std::int64_t kMs = 1'000'000, kS = 1'000 * kMs, kKi = 1024, kMi = 1024 * kKi;

 public:
  static constexpr ck_option options[] = {
      reloadable(option("endpoints", CK_TYPE_LIST, nullptr,
                        "required: the client endpoints of etcd, each HOST[:PORT] or a URL; the first "
                        "healthy one is used")),
      option("prefix", CK_TYPE_STRING, "/clusterkit",
             "prefix of all keys in etcd; use one prefix per cluster"),
      option("lease", CK_TYPE_DURATION, "3s",
             "TTL of the etcd lease, after which a dead leader is replaced; whole seconds", kS, 300 * kS),
      reloadable(option("timeout", CK_TYPE_DURATION, "1s",
                        "request timeout, after which the next endpoint is tried", 50 * kMs, 60 * kS)),
      reloadable(
          option("user", CK_TYPE_STRING, nullptr, "an etcd user with read and write access to the prefix")),
      reloadable(option("password", CK_TYPE_SECRET, nullptr, "the password of that user")),
      reloadable(option("tls_authorities", CK_TYPE_PATH, nullptr,
                        "PEM file with the CAs that sign etcd's certificates; the system's CAs if not set")),
      reloadable(
          option("tls_certificate", CK_TYPE_PATH, nullptr,
                 "PEM file with the client certificate; all three files are read again when they change")),
      reloadable(option("tls_key", CK_TYPE_PATH, nullptr, "PEM file with the key of the client certificate")),
      reloadable(option("tls_server_name", CK_TYPE_STRING, nullptr,
                        "the name that etcd's certificates must have; the endpoint's host if not set")),
      option("max_request", CK_TYPE_SIZE, "1536KiB",
             "etcd's --max-request-bytes; a larger command is written in parts", 128 * kKi, 32 * kMi),
      reloadable(
          option("quota", CK_TYPE_SIZE, nullptr,
                 "etcd's --quota-backend-bytes, for the warning at 80 %; without it, the quota that etcd 3.6 "
                 "reports, or 2GiB",
                 kMi, 1024 * kKi * kMi)),
      reloadable(option(
          "compact", CK_TYPE_BOOL, "false",
          "compact etcd after old keys were deleted; this drops the history of all users of that etcd")),
      option("snapshot_entries", CK_TYPE_INT, "10000", "log entries after which a snapshot is taken", 10,
             100'000'000),
      option("snapshot_bytes", CK_TYPE_SIZE, "64MiB", "log bytes after which a snapshot is taken", 64 * kKi,
             1024 * kMi),
      option("max_entry", CK_TYPE_SIZE, "4MiB", "maximum size of a log entry", 64 * kKi, 32 * kMi),
      option("max_uncommitted", CK_TYPE_SIZE, "64MiB",
             "proposals beyond this are refused until some are committed", kMi, 1024 * kMi),
      endOfOptions};

  static const void* extension(const char* wanted) {
    static constexpr ck_reload_1 table{sizeof(ck_reload_1), 0, reload<false>, reload<true>};
    return std::string_view(wanted) == CK_RELOAD ? &table : extensionOf<EtcdConsensus>(wanted);
  }

  explicit EtcdConsensus(const Setup& setup)
      : EngineConsensus(setup.host, logSettingsOf(setup.config),
                        std::make_unique<v3::ReloadableEngine>(setup.host, engineSettingsOf(setup.config))) {}

 private:
  template <bool Applies>
  static ck_status reload(void* self, const ck_config* config, ck_error* error) noexcept try {
    auto& instance = *static_cast<sdk::Instance<EtcdConsensus>*>(self);
    const v3::Settings settings = engineSettingsOf(Config(config));
    v3::requireEndpoints(settings);
    if constexpr (Applies)
      static_cast<v3::ReloadableEngine&>(instance.object.engine()).reload(settings);
    else
      (void)v3::makeEngine(instance.host, settings);
    return CK_OK;
  } catch (...) {
    *error = currentError();
    return error->code;
  }
};

}  // namespace
}  // namespace clusterkit::etcd

CK_CONSENSUS(clusterkit::etcd::EtcdConsensus, "etcd", CLUSTERKIT_VERSION,
             "Replicated log and leader election in an etcd cluster",
             CK_COMPONENT_NEEDS_STORE | CK_COMPONENT_NEEDS_TRANSPORT);
