// Compares the configured plugins with those that the data directory records, and changes the store if they
// differ. The functions block, and are called before the node runs.
#pragma once

#include <functional>

#include "config/chosen_plugins.hpp"
#include "datadir/folder_traces.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_library.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// ChangeWatch has the log and the cancellation for copying a data directory to another store plugin.
struct ChangeWatch {
  // Null discards the log events.
  Log* log = nullptr;
  // Returns true to abort the change because the node has to stop. It may be empty.
  std::function<bool()> cancelled = {};
  // See StoreChange::trialStart.
  bool trialStart = false;
};

// Recognizes the data directory without changing it. Throws NodeFailure if no start can use it with the
// configured plugins: it has no record and another consensus, or data that the memory store would lose, or
// recognize() rejects it.
KnownFolder checkFolderPlugins(const Settings& settings, const PluginCatalog& catalog);

// Returns true if a start with these settings would change the directory's store plugin.
bool changesStore(const Settings& settings, const FolderRecord& record);
// Loads the recorded store plugin, which a change has to read from. Throws PluginRefused if that fails.
const ck_component& formerStore(const Settings& settings, const FolderRecord& record,
                                const PluginCatalog& catalog, PluginLibraries& libraries);

// Makes `store` the store of the data directory, and copies the data if the record names another one. Then
// points the data_dir in `store.options` to the store's place. Throws NodeFailure, ConfigError, PluginRefused
// or PluginError.
void settleStore(const Settings& settings, FolderRecord record, ChosenPlugin& store,
                 const PluginCatalog& catalog, PluginLibraries& libraries, const ChangeWatch& watch);

// Returns the error message for a data directory that holds the log of another consensus.
std::string ofAnotherConsensus(const Settings& settings, const FolderRecord& record);

}  // namespace clusterkit
