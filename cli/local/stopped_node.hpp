// Finds the data directory, the plugins and the plugin options of a node that is not running.
#pragma once

#include <filesystem>
#include <optional>
#include <stdexcept>
#include <string>

#include "cli/arguments/arguments.hpp"
#include "config/settings.hpp"
#include "datadir/folder_lock.hpp"
#include "datadir/folder_record.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_library.hpp"

namespace clusterkit::cli {

// The directory cannot be examined: it is missing or in use, or there is no space for a copy. This says
// nothing about the state of the data.
class StoreNotReadable : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// StoppedNode combines the command's arguments, the node's configuration (--config, --set, --plugin-path) and
// the directory's record. Its calls block.
class StoppedNode {
 public:
  struct Locks {
    FolderLock folder, store;
  };

  // The word at index `directoryAt` names the data directory; without it, the configuration does. Throws
  // UsageError or PluginRefused.
  StoppedNode(const Arguments& arguments, std::size_t directoryAt);

  const std::filesystem::path& dataDir() const { return dataDir_; }
  std::optional<std::string> configuredId() const;  // Returns node.id, or nothing without a configuration.
  // Returns the addresses in cluster.seeds and cluster.rejoin.
  std::vector<std::string> configuredPeers() const;
  // Keeps a node from starting while the result exists. Throws StoreNotReadable if the directory is in use.
  Locks lock(FolderLock::Use use) const;

  // Call one of these two before the functions below. `store` and `consensus` are the plugin IDs that the
  // user has typed, or empty. Both throw StoreNotReadable or NodeFailure.
  //
  // readFolder() finds the plugins that wrote the directory.
  void readFolder(const std::string& storeName, const std::string& consensusName);
  // planFolder() chooses the plugins that are to write the directory.
  void planFolder(const std::string& storeName, const std::string& consensusName);

  // Throws StoreNotReadable if the configuration names another consensus than the directory, and no rolling
  // change is pending. Call it after readFolder().
  void refuseOtherConsensus() const;

  // Returns the directory's record, or the planned one.
  const FolderRecord& record() const { return record_; }
  // The functions below throw PluginRefused or ConfigError.
  const ck_component& store() { return libraries_.component(catalog_, "store", record_.store); }
  const ck_component& consensus() { return libraries_.component(catalog_, "consensus", record_.consensus); }
  ConfigSection storeSection() const;
  // These two return the options for a plugin whose data directory is `home`.
  CheckedOptions storeOptions(const ConfigSection& section, const std::filesystem::path& home);
  CheckedOptions consensusOptions(const std::filesystem::path& home);

 private:
  bool configures(const std::string& store) const { return settings_ && settings_->plugins.store == store; }
  CheckedOptions optionsIn(const std::filesystem::path& home, const ConfigSection& section,
                           const ck_component& component) const;

  std::optional<Settings> settings_;
  const PluginSettings plugins_;
  const std::filesystem::path dataDir_;
  const PluginCatalog catalog_;
  PluginLibraries libraries_;
  FolderRecord record_;
};

}  // namespace clusterkit::cli
