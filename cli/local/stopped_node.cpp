#include "cli/local/stopped_node.hpp"

#include <map>
#include <utility>

#include "config/former_section.hpp"
#include "config/load_settings.hpp"
#include "config/plugin_lookup.hpp"
#include "config/plugin_variables.hpp"
#include "datadir/folder_traces.hpp"
#include "datadir/recorded_options.hpp"
#include "datadir/store_places.hpp"
#include "host/loader/plugin_spelling.hpp"

namespace fs = std::filesystem;

namespace clusterkit::cli {
namespace {

std::vector<fs::path> pluginPathOf(const Arguments& arguments) {
  std::vector<fs::path> places;
  for (const std::string& directory : arguments.values("--plugin-path"))
    places.push_back(fs::absolute(directory));
  return places;
}

std::optional<Settings> configurationOf(const Arguments& arguments) try {
  const std::vector<std::string> files = arguments.values("--config");
  if (files.empty() && !arguments.has("--set")) return std::nullopt;
  ConfigSources sources{
      {files.begin(), files.end()}, arguments.values("--set"), processEnvironment(), fs::current_path()};
  sources.pluginPath = pluginPathOf(arguments);
  return loadSettings(sources).settings;
} catch (const AddressMissing& error) {
  throw UsageError(std::string(error.what()) + "; to work without that address, override the key with --set");
} catch (const ConfigError& error) {
  throw UsageError(error.what());
}

PluginSettings pluginsOfEnvironment(const Arguments& arguments) try {
  Environment variables = processEnvironment();
  std::erase_if(variables, [](const auto& entry) { return !entry.first.starts_with("CLUSTERKIT_PLUGINS_"); });
  ConfigSources sources{{}, {}, variables, fs::current_path()};
  sources.pluginPath = pluginPathOf(arguments);
  return loadPluginSettings(sources);
} catch (const ConfigError& error) {
  throw UsageError(error.what());
}

fs::path dataDirOf(const Arguments& arguments, std::size_t at, const std::optional<Settings>& settings) {
  if (at < arguments.words().size()) return fs::absolute(arguments.word(at));
  if (!settings) arguments.refuse("DIR or --config is missing");
  return settings->node.dataDir;
}

const std::string& typedOr(const std::string& typed, const std::string& otherwise) {
  return typed.empty() ? otherwise : typed;
}

}  // namespace

StoppedNode::StoppedNode(const Arguments& arguments, std::size_t directoryAt)
    : settings_(configurationOf(arguments)),
      plugins_(settings_ ? settings_->plugins : pluginsOfEnvironment(arguments)),
      dataDir_(dataDirOf(arguments, directoryAt, settings_)),
      catalog_(findPlugins(pluginPathOf(arguments), plugins_)),
      libraries_({}, PluginTrust::ofThisProcess(plugins_.allow)) {
  if (!settings_) return;
  assignPluginVariables(*settings_,
                        [this](const std::string& role, const std::string& id) -> const ck_component& {
                          return libraries_.component(catalog_, role, id);
                        });
}

std::optional<std::string> StoppedNode::configuredId() const {
  return settings_ ? std::optional(settings_->node.id) : std::nullopt;
}

std::vector<std::string> StoppedNode::configuredPeers() const {
  std::vector<std::string> all;
  if (!settings_) return all;
  for (const Address& seed : settings_->cluster.seeds) all.push_back(toString(seed));
  for (const Address& peer : settings_->cluster.rejoin) all.push_back(toString(peer));
  return all;
}

StoppedNode::Locks StoppedNode::lock(FolderLock::Use use) const {
  auto directory = FolderLock::take(dataDir_, use);
  auto store = FolderLock::take(storeLockOf(dataDir_), FolderLock::Use::Read);
  if (!directory || !store)
    throw StoreNotReadable(dataDir_.string() +
                           " is in use: stop its node first, or wait for the command that works on it");
  return {*std::move(directory), *std::move(store)};
}

void StoppedNode::readFolder(const std::string& storeName, const std::string& consensusName) {
  const std::string store = pluginIdOf(catalog_, "store", storeName);
  const std::string consensus = pluginIdOf(catalog_, "consensus", consensusName);
  if (!store.empty()) catalog_.resolve("store", store);  // This reports a misspelled plugin as such.
  const WantedPlugins wanted{typedOr(store, plugins_.store), typedOr(consensus, plugins_.consensus),
                             catalog_.ids("store")};
  const KnownFolder known = recognize(dataDir_, wanted);
  record_ = known.record;
  if (record_.store.empty()) {
    if (isVacant(dataDir_ / "store"))
      throw StoreNotReadable(dataDir_.string() + " is not a node's data directory: it holds no store");
    record_.store = wanted.store;
    record_.consensus = wanted.consensus;
  }
  if (!known.recorded && !consensus.empty()) record_.consensus = consensus;
  const auto expect = [&](const char* kind, const std::string& typed, const std::string& found) {
    if (!typed.empty() && typed != found)
      throw StoreNotReadable(dataDir_.string() + " was written by " + kind + " " + found + ", not by " +
                             typed);
  };
  expect("store", store, record_.store);
  expect("consensus", consensus, record_.consensus);
}

void StoppedNode::refuseOtherConsensus() const {
  if (record_.changesConsensus) return;
  if (settings_ && settings_->given.contains("plugins.consensus") && plugins_.consensus != record_.consensus)
    throw StoreNotReadable(holdsAnotherConsensus(dataDir_, record_, plugins_.consensus));
}

// A directory that has lost its store still records which plugins it had.
void StoppedNode::planFolder(const std::string& storeName, const std::string& consensusName) {
  const std::string store = pluginIdOf(catalog_, "store", storeName);
  const std::string consensus = pluginIdOf(catalog_, "consensus", consensusName);
  const std::optional<FolderRecord> before = readRecord(dataDir_);
  const bool asBefore = before && !settings_ && before->store != kMemoryStore;
  record_.store = typedOr(store, asBefore ? before->store : plugins_.store);
  record_.consensus = typedOr(consensus, asBefore ? before->consensus : plugins_.consensus);
  record_.member = true;
  if (record_.store == kMemoryStore) throw StoreNotReadable("store memory keeps nothing: name another store");
  if (configures(record_.store)) {
    const ConfigSection section = storeSection();
    const fs::path base = settings_ ? settings_->folders.base : dataDir_;
    record_.options = recordOptions(section, storeOptions(section, dataDir_), base);
  } else if (before && before->store == record_.store) {
    record_.options = before->options;
  }
}

ConfigSection StoppedNode::storeSection() const {
  if (settings_ && configures(record_.store)) return settings_->store;
  try {
    return recordedSection(dataDir_, record_);
  } catch (const ConfigError& error) {
    throw ConfigError(std::string(error.what()) + "; or give --config with that store");
  }
}

CheckedOptions StoppedNode::optionsIn(const fs::path& home, const ConfigSection& section,
                                      const ck_component& component) const {
  if (!settings_) return recordedOptions(section, component, home);
  Settings there = *settings_;
  there.node.dataDir = home;
  return pluginOptions(there, section, component);
}

CheckedOptions StoppedNode::storeOptions(const ConfigSection& section, const fs::path& home) {
  return configures(record_.store) ? optionsIn(home, section, store())
                                   : recordedOptions(section, store(), home);
}

CheckedOptions StoppedNode::consensusOptions(const fs::path& home) {
  const bool configured = settings_ && settings_->plugins.consensus == record_.consensus;
  if (configured) return optionsIn(home, settings_->consensus, consensus());
  if (settings_ && record_.changesConsensus)
    return optionsIn(home,
                     formerSection(*settings_, "consensus", record_.consensus, record_.consensusOptions),
                     consensus());
  try {
    return optionsIn(home, ConfigSection{"consensus", "", "clusterkit", {}}, consensus());
  } catch (const ConfigError& error) {
    throw ConfigError(std::string(error.what()) +
                      "; give --config with plugins.consensus = " + record_.consensus);
  }
}

}  // namespace clusterkit::cli
