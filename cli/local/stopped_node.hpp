// What a command knows of a node that does not run: its data folder, its plugins and their options. The sources are the
// command's words, the node's configuration (--config, --set, --plugin-path) and the folder's record. Blocking.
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

// The folder cannot be looked at: not there, in use, no room for the copy. Nothing is known about the data.
class StoreNotReadable : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class StoppedNode {
 public:
  struct Locks {
    FolderLock folder, store;
  };

  // The word at `folderAt` is the data folder; the configuration may stand for it. Throws UsageError, PluginRefused.
  StoppedNode(const Arguments& arguments, std::size_t folderAt);

  const std::filesystem::path& dataDir() const { return dataDir_; }
  std::optional<std::string> configuredId() const;  // node.id
  // Keeps a node from starting. Throws StoreNotReadable when the folder is in use.
  Locks lock(FolderLock::Use use) const;

  // One of these comes before the rest. An id that was typed is not empty. Both throw StoreNotReadable, NodeFailure.
  void readFolder(const std::string& store, const std::string& consensus);  // the plugins that wrote it
  void planFolder(const std::string& store,
                  const std::string& consensus);  // the plugins that are to write it

  // After readFolder(). Throws StoreNotReadable when the configuration names another consensus than the folder.
  void refuseOtherConsensus() const;

  const FolderRecord& record() const { return record_; }  // of the folder, or as it is planned
  // These throw PluginRefused, ConfigError.
  const ck_component& store() { return libraries_.component(catalog_, "store", record_.store); }
  const ck_component& consensus() { return libraries_.component(catalog_, "consensus", record_.consensus); }
  ConfigSection storeSection() const;
  // For a plugin whose data_dir is `home`.
  CheckedOptions storeOptions(const ConfigSection& section, const std::filesystem::path& home);
  CheckedOptions consensusOptions(const std::filesystem::path& home);

 private:
  bool configures(const std::string& store) const { return settings_ && settings_->plugins.store == store; }
  CheckedOptions optionsIn(const std::filesystem::path& home, const ConfigSection& section,
                           const ck_component& component) const;

  const std::optional<Settings> settings_;
  const PluginSettings plugins_;
  const std::filesystem::path dataDir_;
  const PluginCatalog catalog_;
  PluginLibraries libraries_;
  FolderRecord record_;
};

}  // namespace clusterkit::cli
