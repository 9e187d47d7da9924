// Finds out which plugins' data a directory holds. Without a record, it infers that from the files that older
// versions leave. The functions that take a directory may block.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "datadir/folder_record.hpp"

namespace clusterkit {

// WantedPlugins names the configured plugins. They are preferred if the files fit several plugins.
struct WantedPlugins {
  std::string store, consensus;
  // The directories of these stores are looked for as well.
  std::vector<std::string> installedStores = {};
};

struct KnownFolder {
  // If record.store is empty, the directory holds no data of a known plugin.
  FolderRecord record;
  // This is false if `record` was inferred from the files.
  bool recorded = false;
  // The files point to another store, but the default store also has data here. Only the contents of the
  // other store can show which one is current.
  bool inDoubt = false;
};

// Reads or infers the record, and changes nothing. Throws NodeFailure if the directory is unreadable or its
// record damaged, or if it holds files of an unknown store that the wanted store would ignore.
KnownFolder recognize(const std::filesystem::path& dataDir, const WantedPlugins& wanted);

// Returns true if the entry `name` of a data directory belongs to the host, and no plugin reads it.
bool isOfTheHost(const std::string& name);

// Returns the error message for a directory that holds the log of a consensus other than `wanted`.
std::string holdsAnotherConsensus(const std::filesystem::path& dataDir, const FolderRecord& record,
                                  const std::string& wanted);

}  // namespace clusterkit
