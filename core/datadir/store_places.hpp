// Where the files of a store lie in a data folder, and how they come and go. Blocking; all throw std::system_error.
//
// The host does not know which files a store owns. So a new store is written in an empty folder, `store-<id>.data`. If all
// that it has made there is its usual folder, that folder moves up into the data folder. Otherwise the store stays, and
// `store-<id>.data` is its data_dir for good.
//
// Versions that do not read the record would open an empty or outdated store. A bar keeps them out: `store/lock` is a
// folder, and a file stands in the place of a former `store-<id>`.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "datadir/folder_record.hpp"

namespace clusterkit {

std::string usualFolderOf(const std::string& store);  // "store" of sqlite, else "store-<id>"
std::string ownFolderOf(const std::string& store);    // "store-<id>.data"

// What the recorded store gets as its data_dir.
std::filesystem::path homeOf(const std::filesystem::path& dataDir, const FolderRecord& record);
// The name in the data folder under which the recorded store lies. Nothing: it is gone, or has other names.
std::optional<std::string> placeOf(const std::filesystem::path& dataDir, const FolderRecord& record);

// Nothing is there, or only an empty folder or a bar.
bool isVacant(const std::filesystem::path& place);
// The name of the one thing in this folder; nothing when there are more or none.
std::optional<std::string> soleEntryOf(const std::filesystem::path& folder);
// Moves the usual folder of a new store from `draft` up into the data folder. False: it has to stay in a folder of its own.
bool moveUp(const std::filesystem::path& draft, const std::string& store);

// Of a folder `store`.
void bar(const std::filesystem::path& folder);
void unbar(const std::filesystem::path& folder);
bool isBarred(const std::filesystem::path& folder);

// Removes the record's leftovers from the folder, then from the record, and lifts a bar from the store in use.
void tidy(const std::filesystem::path& dataDir, FolderRecord& record);

}  // namespace clusterkit
