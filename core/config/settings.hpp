// The configuration of one node, typed and checked: what the rest of the daemon is built from.
//
// Every value has its default in the file of its section (sections/); these rows also drive the error texts and the
// printed sample, so the three cannot drift apart. Sections of plugins stay raw: they are checked against the
// rows of the plugin that they belong to (options/options.hpp) once it is found.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "config/sections/cluster_section.hpp"
#include "config/sections/consul_section.hpp"
#include "config/sections/dns_section.hpp"
#include "config/sections/health_section.hpp"
#include "config/sections/http_section.hpp"
#include "config/sections/log_section.hpp"
#include "config/sections/node_section.hpp"
#include "config/sections/plugins_section.hpp"
#include "config/sections/rebalance_section.hpp"
#include "config/sections/service_list.hpp"
#include "config/sections/sink_section.hpp"

namespace clusterkit {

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
  // These are the [service.NAME] and [check.NAME] sections as they were read. Their files may change later.
  std::vector<CheckedSection> serviceSections;
  CheckRules checks;
  ConsulSettings consul;
  DnsSettings dns;
  std::set<std::string> given;  // keys of the core that the configuration names: "cluster.name"
  // These are the files of the configuration's directories that have sections, and those that are blank.
  std::set<std::string> filesWithSections, emptyFiles;
  // The next start prefers these addresses for ${system.address.…}.
  std::set<std::string> keptAddresses;
};

// Throws ConfigError for the first thing that is wrong.
Settings readSettings(const std::vector<ConfigSection>& sections, const SettingsFolders& folders);
PluginSettings readPluginSettings(const std::vector<ConfigSection>& sections, const SettingsFolders& folders);
std::pair<NodeSettings, ClusterSettings> readNodeAndCluster(const std::vector<ConfigSection>& sections,
                                                            const SettingsFolders& folders);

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

// Overwrites the keys of a section such as [transport] with those of [transport.ID], if `sections` has it.
void addPluginSection(ConfigSection& section, const std::vector<ConfigSection>& sections,
                      const std::string& id);

}  // namespace clusterkit
