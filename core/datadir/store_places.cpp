#include "datadir/store_places.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <system_error>
#include <vector>

#include "os/durable_files.hpp"

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

constexpr std::string_view kBarNote =
    "The node's store is not here: folder.json in the data folder names it.\n"
    "This keeps older versions of ClusterKit from starting without the node's data.\n";

// The entry's existence is the bar. The note is only for people, and a full disk may truncate it.
void writeNote(const fs::path& file) { std::ofstream(file) << kBarNote; }

bool isNote(const fs::path& file) {
  if (fs::file_size(file) > kBarNote.size()) return false;
  std::ifstream in(file);
  return in && kBarNote.starts_with(std::string(std::istreambuf_iterator<char>(in), {}));
}

// Lists all entries except a bar and lost+found.
std::vector<fs::path> dataIn(const fs::path& directory) {
  std::vector<fs::path> found;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory)) {
    const fs::path name = entry.path().filename();
    if (name != "lost+found" && !(name == "lock" && entry.is_directory())) found.push_back(entry.path());
  }
  return found;
}

// `store` may be a volume with other files, so only the default store's own names are removed from it.
bool isMadeByDefaultStore(const std::string& name) {
  return name == "log" || name == "snapshots" || name.starts_with("store.db") ||
         name.starts_with("high-water") || name.starts_with("damaged.db");
}

// Deletes the files of a store that is no longer in use. How much it may delete depends on who made `place`.
void discard(const fs::path& place) {
  if (!fs::is_directory(place)) return;
  // Only the node creates a directory with the name of ownFolderOf(), so all of it is the store's.
  if (place.extension() == ".data") return (void)fs::remove_all(place);
  // Older versions open `store` without reading folder.json, and would start empty there. So the bar goes up
  // before the data goes, and the directory stays.
  const bool ofDefaultStore = place.filename() == "store";
  if (ofDefaultStore) bar(place);
  for (const fs::path& entry : dataIn(place))
    if (!ofDefaultStore || isMadeByDefaultStore(entry.filename())) fs::remove_all(entry);
  sync(place);
  if (ofDefaultStore) return;
  // A mount point cannot be removed, and stays empty. Otherwise a note takes the directory's place.
  if (std::error_code mounted; fs::remove(place, mounted)) writeNote(place);
}

}  // namespace

std::string usualFolderOf(const std::string& store) {
  return store == kDefaultStore ? "store" : "store-" + store;
}

std::string ownFolderOf(const std::string& store) { return "store-" + store + ".data"; }

fs::path homeOf(const fs::path& dataDir, const FolderRecord& record) {
  return record.ownFolder ? dataDir / ownFolderOf(record.store) : dataDir;
}

std::optional<std::string> placeOf(const fs::path& dataDir, const FolderRecord& record) {
  const std::string name = record.ownFolder ? ownFolderOf(record.store) : usualFolderOf(record.store);
  return isVacant(dataDir / name) ? std::nullopt : std::optional(name);
}

bool isVacant(const fs::path& place) {
  if (fs::is_directory(place)) return dataIn(place).empty();
  return fs::is_regular_file(place) ? isNote(place) : !fs::exists(fs::symlink_status(place));
}

std::optional<std::string> soleEntryOf(const fs::path& directory) {
  const std::vector<fs::path> entries = dataIn(directory);
  return entries.size() == 1 ? std::optional(entries.front().filename().string()) : std::nullopt;
}

bool moveUp(const fs::path& draft, const std::string& store) {
  const std::string name = usualFolderOf(store);
  const fs::path from = draft / name, to = draft.parent_path() / name;
  if (soleEntryOf(draft) != name || !fs::is_directory(from) || !isVacant(to)) return false;
  try {
    if (fs::exists(to))
      exchange(to, from);
    else
      fs::rename(from, to);
  } catch (const std::system_error& error) {
    if (error.code() == std::errc::device_or_resource_busy || error.code() == std::errc::cross_device_link)
      return false;  // a mount point
    throw;
  }
  sync(draft);
  sync(draft.parent_path());
  return true;
}

void moveContents(const fs::path& place, const fs::path& target) {
  fs::create_directory(target);
  for (const fs::path& entry : dataIn(place)) {
    if (place.filename() == "store" && !isMadeByDefaultStore(entry.filename())) continue;
    std::error_code error;
    fs::rename(entry, target / entry.filename(), error);
    if (!error) continue;
    if (error != std::errc::cross_device_link) throw fs::filesystem_error("cannot move", entry, error);
    fs::copy(entry, target / entry.filename(),
             fs::copy_options::recursive | fs::copy_options::overwrite_existing);
    syncAll(target.parent_path());
    fs::remove_all(entry);
  }
  sync(target);
  sync(place);
}

bool isBarred(const fs::path& directory) { return fs::is_directory(directory / "lock"); }

void bar(const fs::path& directory) {
  if (isBarred(directory)) return;
  fs::remove(directory / "lock");
  fs::create_directories(directory / "lock");
  writeNote(directory / "lock" / "README");
  sync(directory);
  sync(directory.parent_path());
}

void unbar(const fs::path& directory) {
  if (isBarred(directory)) fs::remove_all(directory / "lock");
}

void tidy(const fs::path& dataDir, FolderRecord& record) {
  if (record.store == kDefaultStore) unbar(homeOf(dataDir, record) / "store");
  if (record.leftovers.empty()) return;
  sync(dataDir);  // A power loss must not bring back a record that needs the leftovers.
  const std::string inUse = record.ownFolder ? ownFolderOf(record.store) : usualFolderOf(record.store);
  for (const std::string& name : record.leftovers)
    if (name != inUse) discard(dataDir / name);
  sync(dataDir);
  record.leftovers.clear();
  writeRecord(dataDir, record);
}

}  // namespace clusterkit
