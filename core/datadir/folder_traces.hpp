// Whose data a folder holds: by its record, or else by the traces that versions without a record have left. Blocking.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "datadir/folder_record.hpp"

namespace clusterkit {

// Where the traces fit several plugins, the wanted ones win.
struct WantedPlugins {
  std::string store, consensus;
  std::vector<std::string> installedStores = {};
};

struct KnownFolder {
  FolderRecord record;    // without a store: the folder holds no data that a plugin is known for
  bool recorded = false;  // false: `record` is what the traces say
  // They name another store, but the default one has data here. Only that other store's contents can tell.
  bool inDoubt = false;
};

// Changes nothing. Throws NodeFailure for a damaged record, and for files of an unknown store where the wanted store
// would take them for none.
KnownFolder recognize(const std::filesystem::path& dataDir, const WantedPlugins& wanted);

// Of a name in a data folder: the host keeps it there for itself, and no plugin reads it.
bool isOfTheHost(const std::string& name);

// The line that refuses the folder to the consensus `wanted`.
std::string holdsAnotherConsensus(const std::filesystem::path& dataDir, const FolderRecord& record,
                                  const std::string& wanted);

}  // namespace clusterkit
