// Gives a data folder another store plugin, with all that the old one holds. Blocking; the caller holds the folder's lock.
//
// | step                                                  | after a crash               |
// | the record lists the places of the copy as leftovers  | the old store               |
// | the copy is written, opened anew and verified         | the old store; copy removed |
// | the copy moves into its place                         | the old store; copy removed |
// | the record names the new store: the commit            | the new store; old removed  |
// | the old store is removed                              | the new store               |
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "base/node_failure.hpp"
#include "datadir/blocking_store.hpp"
#include "datadir/folder_record.hpp"

namespace clusterkit {

struct StoreChange {
  std::filesystem::path dataDir;
  std::string nodeId;
  const ck_component &from, &to;
  CheckedOptions fromOptions;  // with homeOf() as data_dir
  CheckedOptions toOptions;    // with ownFolderOf() as data_dir
  RecordedOptions toRecord;
  // The names of the values that the node may have put into a store that cannot list them.
  std::function<std::vector<std::string>(BlockingStore&)> knownNames;
  bool trialStart = false;  // on a copy of the folder: the old store, wherever it lies, stays as it is
};

// The old store is still in use, and the copy is gone.
struct StoreNotChanged : NodeFailure {
  StoreNotChanged(int code, const std::string& text, bool noRoom)
      : NodeFailure(code, text), diskIsFull(noRoom) {}
  bool diskIsFull;
};

// Returns the folder's new record. Throws NodeFailure, and PluginError for a store that cannot be created.
FolderRecord changeStore(const StoreChange& change, const FolderRecord& record, Log& log,
                         const BlockingStore::Cancelled& cancelled);

// tidy() for a start that can go on when it fails.
void removeLeftovers(const std::filesystem::path& dataDir, FolderRecord& record, Log& log);

}  // namespace clusterkit
