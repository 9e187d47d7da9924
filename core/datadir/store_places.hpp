// Locates, moves and removes the files of a store in a data directory. The functions block, and throw
// std::system_error.
//
// The host does not know which files a store owns. A new store is therefore written into an empty directory,
// `store-<id>.data`. If the store has created only its usual directory there, that directory moves up into
// the data directory. Otherwise the store stays, and `store-<id>.data` is its data_dir permanently.
//
// Versions that do not read the record would open an empty or outdated store. A "bar" makes their start fail:
// `store/lock` is a directory instead of a file, and a file takes the place of a former `store-<id>`.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "datadir/folder_record.hpp"

namespace clusterkit {

// Returns "store" for sqlite, and "store-<id>" for any other plugin.
std::string usualFolderOf(const std::string& store);
// Returns "store-<id>.data".
std::string ownFolderOf(const std::string& store);

// Returns the data_dir of the recorded store.
std::filesystem::path homeOf(const std::filesystem::path& dataDir, const FolderRecord& record);
// Returns the entry of the data directory that holds the recorded store. Returns nothing if the store is gone
// or uses other names.
std::optional<std::string> placeOf(const std::filesystem::path& dataDir, const FolderRecord& record);

// Returns true if `place` does not exist, or is only an empty directory or a bar.
bool isVacant(const std::filesystem::path& place);
// Returns the name of the directory's only entry, or nothing if it has none or several. A bar and lost+found
// are not counted.
std::optional<std::string> soleEntryOf(const std::filesystem::path& directory);
// Moves the usual directory of a new store from `draft` up into the data directory. Returns false if the
// store has to stay in `draft`: it has other files, or the target is occupied or a mount point.
bool moveUp(const std::filesystem::path& draft, const std::string& store);
// Moves the data in the directory `place` into `target`, which it creates. `place` itself stays, because it
// may be a link or a mount point. A call that was interrupted can be repeated.
void moveContents(const std::filesystem::path& place, const std::filesystem::path& target);

// These set, remove and test the bar in a directory named `store`.
void bar(const std::filesystem::path& directory);
void unbar(const std::filesystem::path& directory);
bool isBarred(const std::filesystem::path& directory);

// Removes the record's leftovers from the directory and then from the record, in memory and on disk. It also
// removes the bar from the store in use.
void tidy(const std::filesystem::path& dataDir, FolderRecord& record);

}  // namespace clusterkit
