// Derives the defaults of [transport] from the host's own sections.
#include <algorithm>
#include <clusterkit/plugin.hpp>

#include "base/text.hpp"
#include "config/settings.hpp"
#include "datadir/secret_history.hpp"
#include "options/written_value.hpp"

namespace clusterkit {
namespace {

constexpr unsigned kPortDistance = 1000;

ConfigValue derivedFrom(const std::string& key, std::string text) {
  return {.text = std::move(text), .origin = "default from " + key, .source = ValueSource::Derived};
}

class TransportSection {
 public:
  TransportSection(ConfigSection& section, const ck_component& transport)
      : section_(section), rows_(optionRows(transport)) {}

  bool knows(std::string_view key) const {
    return std::any_of(rows_.begin(), rows_.end(), [&](const ck_option& row) { return key == row.name; });
  }
  bool sets(const std::string& key) const { return section_.values.contains(key); }
  bool lacks(const std::string& key) const { return knows(key) && !sets(key); }
  // A default that an earlier call has set is replaced, because it may refer to another data directory.
  bool lacksOwn(const std::string& key) const {
    return knows(key) && (!sets(key) || section_.values.at(key).source == ValueSource::Derived);
  }
  bool demands(std::string_view key) const {
    return std::any_of(rows_.begin(), rows_.end(), [&](const ck_option& row) {
      return key == row.name && (row.flags & CK_OPTION_REQUIRED) != 0;
    });
  }
  // Optional certificates are ignored, because a node that runs without them must continue to do so.
  bool hasCertificates() const { return demands("certificate") && demands("key") && demands("authorities"); }

 private:
  const ConfigSection& section_;
  const OptionRows rows_;
};

ConfigError secretFault(const Settings& settings, const std::string& what) {
  for (const ConfigSection& section : settings.sections)
    if (section.kind == "cluster") return coreOptions(settings, section).fault("secret_file", what);
  return ConfigError("[cluster] secret_file " + what);
}

// With a cluster secret, each node generates its own key pair.
void addKeys(Settings& settings, const TransportSection& given) {
  if (settings.cluster.secrets.empty() || given.sets("secret_key") || given.sets("secret_key_file")) return;
  // The secret then protects joins, and the certificates protect the traffic.
  if (given.hasCertificates()) return;
  if (!given.knows("key_file") || !given.knows("plain_peers"))
    throw secretFault(settings, "needs a transport that makes its own keys, and " +
                                    inQuotes(settings.plugins.transport) +
                                    " does not; allowed: transport = zmq or tls");
  const std::string file = (settings.node.dataDir / kTransportKeyFile).string();
  if (given.lacksOwn("key_file"))
    settings.transport.values["key_file"] = derivedFrom("cluster.secret_file", file);
  // Unencrypted peers are accepted until the last node has the secret, too.
  if (given.lacksOwn("plain_peers"))
    settings.transport.values["plain_peers"] = derivedFrom("cluster.secret_file", "true");
}

// Inherits all three files or none. A transport that sets one of them is not meant to use the API's files.
void addCertificates(Settings& settings, const TransportSection& given) {
  if (!given.hasCertificates() || given.sets("certificate") || given.sets("key") || given.sets("authorities"))
    return;
  const auto take = [&](const std::string& key, const std::string& file) {
    if (!file.empty()) settings.transport.values[key] = derivedFrom("http.tls_" + key, file);
  };
  take("certificate", settings.http.tls.certificate);
  take("key", settings.http.tls.key);
  take("authorities", settings.http.tls.authorities);
}

void addListen(Settings& settings) {
  const HttpSettings& http = settings.http;
  if (http.listen.port == 0) return;
  if (http.listen.port > 65535 - kPortDistance) {
    throw ConfigError(settings.transport.origin + ": [transport] listen: not set, and http.listen = " +
                      inQuotes(toString(http.listen)) + " leaves no port 1000 above it; allowed: host:port");
  }
  const Address listen{http.listen.host, static_cast<std::uint16_t>(http.listen.port + kPortDistance)};
  settings.transport.values["listen"] = derivedFrom("http.listen", toString(listen));
}

}  // namespace

void addTransportDefaults(Settings& settings, const ck_component& transport) {
  const TransportSection given(settings.transport, transport);
  // Both keys are treated as addresses, however the transport declares them.
  constexpr ck_option address = withoutBlanks(option("address", CK_TYPE_STRING, nullptr, ""));
  for (const char* key : {"listen", "advertise"}) {
    const auto written = settings.transport.values.find(key);
    if (written == settings.transport.values.end()) continue;
    written->second = {.text = meantText(address, written->second, settings.folders.base),
                       .origin = written->second.origin,
                       .source = written->second.source};
    if (written->second.text.empty()) settings.transport.values.erase(written);
  }
  if (settings.http.advertise && given.lacks("advertise"))
    settings.transport.values["advertise"] = derivedFrom("http.advertise", hostOf(*settings.http.advertise));
  addCertificates(settings, given);
  addKeys(settings, given);
  if (given.lacks("listen")) addListen(settings);
}

}  // namespace clusterkit
