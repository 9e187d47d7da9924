// The plugins of the configuration against those that the data folder knows. [ctl]
#pragma once

#include <functional>

#include "config/chosen_plugins.hpp"
#include "datadir/folder_traces.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_library.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// Who follows a change of the store.
struct ChangeWatch {
  Log* log = nullptr;
  std::function<bool()> cancelled = {};  // true: the node is to stop
  bool trialStart = false;
};

// Changes nothing. Throws NodeFailure when no start can use this folder with the plugins of these settings.
KnownFolder checkFolderPlugins(const Settings& settings, const PluginCatalog& catalog);

// Whether a start with these settings changes the folder's store.
bool changesStore(const Settings& settings, const FolderRecord& record);
// The store that such a change reads. Throws PluginRefused.
const ck_component& formerStore(const Settings& settings, const FolderRecord& record,
                                const PluginCatalog& catalog, PluginLibraries& libraries);

// Makes `store` the store of the folder, by a change if it has another one, and gives it its data_dir there. Throws
// NodeFailure, ConfigError, PluginRefused, PluginError.
void settleStore(const Settings& settings, FolderRecord record, ChosenPlugin& store,
                 const PluginCatalog& catalog, PluginLibraries& libraries, const ChangeWatch& watch);

// The line that refuses another consensus.
std::string ofAnotherConsensus(const Settings& settings, const FolderRecord& record);

}  // namespace clusterkit
