// Changes the store plugin of a data directory, and copies everything that the old store holds. The functions
// block, and the caller must hold the directory's lock.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "base/node_failure.hpp"
#include "datadir/blocking_store.hpp"
#include "datadir/folder_record.hpp"

namespace clusterkit {

// StoreChange describes one change. The two components must outlive it.
struct StoreChange {
  std::filesystem::path dataDir;
  // An old store that belongs to another node is refused.
  std::string nodeId;
  const ck_component &from, &to;
  // Its data_dir is homeOf().
  CheckedOptions fromOptions;
  // Its data_dir is ownFolderOf().
  CheckedOptions toOptions;
  // These options go into the new record.
  RecordedOptions toRecord;
  // Returns the names of the values that the node may have stored. It is used if the old store cannot list
  // them.
  std::function<std::vector<std::string>(BlockingStore&)> knownNames;
  // The change runs on a copy of the data directory. The old store, which may lie outside it, is not marked
  // as replaced.
  bool trialStart = false;
};

// StoreNotChanged means that the change was rolled back: the old store is still in use, and the copy is gone.
struct StoreNotChanged : NodeFailure {
  StoreNotChanged(int code, const std::string& text, bool noRoom)
      : NodeFailure(code, text), diskIsFull(noRoom) {}
  bool diskIsFull;
};

// Performs the change, and returns the directory's new record. Throws StoreNotChanged after a rollback, and a
// plain NodeFailure if the store is another node's or the commit cannot be synced. Throws PluginError if a
// store cannot be created. A crash after each step has this result:
//
// | step                                                 | state at the next start           |
// | the record lists the places of the copy as leftovers | old store                         |
// | the copy is written, opened again and verified       | old store; the copy is removed    |
// | the copy moves into its place                        | old store; the copy is removed    |
// | the record names the new store (the commit)          | new store; the old one is removed |
// | the old store is removed                             | new store                         |
FolderRecord changeStore(const StoreChange& change, const FolderRecord& record, Log& log,
                         const BlockingStore::Cancelled& cancelled);

// Calls tidy(), but logs a failure instead of throwing, because a start can continue with leftovers.
void removeLeftovers(const std::filesystem::path& dataDir, FolderRecord& record, Log& log);

}  // namespace clusterkit
