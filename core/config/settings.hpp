// The configuration of one node, typed and checked: what the rest of the daemon is built from.
//
// Every value has its default here or in settings_schema.cpp; the schema also drives the error texts and the
// printed sample, so the three cannot drift apart. Sections of plugins stay raw: they are checked against the
// rows of the plugin that they belong to (host/options.hpp) once it is found.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/settings/policy_options.hpp"
#include "clusterkit/types.hpp"
#include "events/sink_rules.hpp"
#include "http/common/ip_format.hpp"
#include "net/address.hpp"
#include "options/options.hpp"
#include "options/section.hpp"
#include "runtime/line_log.hpp"
#include "runtime/log.hpp"
#include "services/spec/check_rules.hpp"
#include "tls/context.hpp"

namespace clusterkit {

struct NodeSettings {
  std::string id;
  std::string name;               // the id if not given
  std::filesystem::path dataDir;  // absolute
  std::string zone;
  std::uint32_t weight = 1;  // 0: owns nothing
  bool leaveOnStop = false;
  Duration leaveTimeout{};
};

struct HttpSettings {
  Address listen;
  std::optional<Address> advertise;  // not given: what listen was bound to
  http::IpFormat ipFormat = http::IpFormat::Address;
  std::vector<std::string> allowedHosts;
  tls::Files tls;  // without a certificate there is no TLS
  tls::ClientCertificates tlsClients = tls::ClientCertificates::None;
  bool alsoPlain = false;
  std::uint64_t maxTargetSize = 0, maxHeaderSize = 0, maxHeaders = 0, maxBodySize = 0;
  std::uint64_t threads = 1;
  std::uint64_t maxConnections = 0, maxConnectionsPerSource = 0;
  std::uint64_t maxBodyMemory = 0, maxStreamBacklog = 0;
  std::uint64_t maxWritesPerSecond = 0;  // per client address; 0: no limit
  Duration requestTimeout{}, answerTimeout{}, writeTimeout{}, idleTimeout{};
};

struct ClusterSettings {
  std::string name;
  std::vector<Address> seeds;        // empty: start a new cluster
  std::vector<std::string> secrets;  // those in secret_file, the newest first; empty: none is set
  std::uint32_t partitionCount = 0, replicationFactor = 0, maxVoters = 0;
  std::uint64_t valueQuota = 0;  // bytes, keys and values together
  std::uint32_t idempotencyRetain = 0;
  Duration finishUpgradeAfter{};
};

struct PluginSettings {
  std::vector<std::filesystem::path> path;  // absolute
  std::string consensus, transport, store;  // ids
  std::vector<std::string> allow;           // "sha256:<64 hex digits>"
};

struct HealthSettings {
  bool enabled = true;
  Duration interval{}, timeout{};
  std::uint32_t threshold = 0;
};

struct RebalanceSettings {
  std::string strategy;    // a name of placement/placement_strategy.hpp
  RebalancePolicy policy;  // what this node proposes as a leader while the cluster has none
  PolicyKeys given;        // which of it the configuration names
};

struct EventSettings {
  std::uint32_t retain = 0;
};

struct LogSettings {
  LogLevel level = LogLevel::Info;
  LogFormat format = LogFormat::Text;
  std::optional<std::filesystem::path> file;  // not given: standard error
};

enum class SinkIsolation { Inline, Process };

struct SinkSettings {
  std::string plugin;  // id
  SinkRules rules;
  SinkIsolation isolation = SinkIsolation::Inline;
  ConfigSection section;  // raw, for the plugin's own options
};

struct ServiceSettings {
  std::string name;  // "orders" of [service.orders]
  Address address;
  std::vector<std::string> tags;
  std::optional<CheckSpec> check;
};

struct ConsulSettings {
  std::optional<Address> listen;  // not given: there is no such port
  std::string datacenter;
  bool tls = false;
};

struct DnsSettings {
  std::optional<Address> listen;  // not given: there is no such port
  std::string domain;
  Duration ttl{};
};

struct SettingsFolders {
  std::filesystem::path base;     // of the config file: relative paths start here
  std::filesystem::path working;  // the default data folder is clusterkit-data/<id> in here
  std::string origin;             // where a missing section would have been: the config file's name
};

struct Settings {
  std::vector<ConfigSection> sections;  // what all of this was read from
  SettingsFolders folders;
  NodeSettings node;
  HttpSettings http;
  ClusterSettings cluster;
  PluginSettings plugins;
  HealthSettings health;
  RebalanceSettings rebalance;
  EventSettings events;
  LogSettings log;
  ConfigSection consensus, transport, store;  // raw; empty where the configuration has none
  std::vector<SinkSettings> sinks;            // in the order of the configuration
  std::vector<ServiceSettings> services;
  CheckRules checks;
  ConsulSettings consul;
  DnsSettings dns;
  std::set<std::string> given;  // keys of the core that the configuration names: "cluster.name"
};

// Throws ConfigError for the first thing that is wrong.
Settings readSettings(const std::vector<ConfigSection>& sections, const SettingsFolders& folders);
PluginSettings readPluginSettings(const std::vector<ConfigSection>& sections, const SettingsFolders& folders);

// The keys of the core in one of the settings' sections.
CheckedOptions coreOptions(const Settings& settings, const ConfigSection& section);

// The options of a plugin's section, checked against its rows. For a sink the keys of the host are allowed
// beside them.
CheckedOptions pluginOptions(const Settings& settings, const ConfigSection& section,
                             const ck_component& component);

// Gives a transport what the configuration left out, where it has such rows: `listen`, the host of
// http.listen and its port plus 1000 (not while that port is 0), and `advertise`, the host of http.advertise
// if that is given. Quotes and comments around given ones are removed. With cluster.secret_file, unless there is a
// secret_key: `key_file`, in the data folder, and `plain_peers`. Throws ConfigError if there is no such port, or if the
// transport makes no keys.
void addTransportDefaults(Settings& settings, const ck_component& transport);

}  // namespace clusterkit
