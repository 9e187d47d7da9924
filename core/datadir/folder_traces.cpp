#include "datadir/folder_traces.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "datadir/store_places.hpp"
#include "host/loader/plugin_catalog.hpp"
#include "host/loader/plugin_kinds.hpp"

namespace fs = std::filesystem;

namespace clusterkit {
namespace {

using Ids = std::set<std::string>;

struct Loaded {
  Ids stores, consensuses;
};

// A start leaves a private copy of each plugin that it loads, unless the volume is mounted noexec.
Loaded loadedIn(const fs::path& dataDir) {
  if (!fs::is_directory(dataDir / "plugins")) return {};
  PluginSearch search;
  for (const fs::directory_entry& entry : fs::directory_iterator(dataDir / "plugins"))
    if (entry.is_directory()) search.places.push_back(fs::absolute(entry.path()));
  const PluginCatalog copies = PluginCatalog::scan(search);
  Loaded loaded;
  for (const PluginFile& file : copies.files()) {
    if (!file.notes) continue;
    for (const ComponentNote& component : file.notes->components) {
      if (roleOf(component.kind) == "store") loaded.stores.insert(component.id);
      if (roleOf(component.kind) == "consensus") loaded.consensuses.insert(component.id);
    }
  }
  return loaded;
}

bool holdsMoreThanTheHosts(const fs::path& dataDir) {
  return std::ranges::any_of(fs::directory_iterator(dataDir), [](const fs::directory_entry& entry) {
    return !isOfTheHost(entry.path().filename().string());
  });
}

// Other stores may have a lock, a log and snapshots, too.
bool isOfDefaultStore(const fs::path& directory, bool wanted) {
  if (isVacant(directory) || !fs::is_directory(directory)) return false;
  if (fs::exists(directory / "store.db") || fs::exists(directory / "high-water")) return true;
  const Ids lesser = {"lock", "log", "snapshots", "store.db-wal", "damaged.db", "lost+found"};
  return wanted &&
         std::ranges::all_of(fs::directory_iterator(directory), [&](const fs::directory_entry& entry) {
           const std::string name = entry.path().filename().string();
           return lesser.contains(name) || name.starts_with("high-water");
         });
}

// Returns the stores that may have data in the directory.
Ids ownersOf(const fs::path& dataDir, const WantedPlugins& wanted, const Ids& loaded) {
  Ids owners, named(wanted.installedStores.begin(), wanted.installedStores.end());
  named.insert(wanted.store);
  // A file in that place is a bar: the store was replaced.
  for (const std::string& id : loaded)
    if (!fs::is_regular_file(dataDir / usualFolderOf(id))) owners.insert(id);
  owners.erase(kDefaultStore);
  for (const std::string& id : named)
    if (fs::is_directory(dataDir / ownFolderOf(id)) ||
        (id != kDefaultStore && fs::is_directory(dataDir / usualFolderOf(id))))
      owners.insert(id);
  if (isOfDefaultStore(dataDir / "store", wanted.store == kDefaultStore)) owners.insert(kDefaultStore);
  owners.erase(kMemoryStore);
  return owners;
}

std::string likeliestOf(const Ids& ids, const std::string& wanted, const std::string& usual) {
  if (ids.contains(wanted)) return wanted;
  return ids.empty() || ids.contains(usual) ? usual : *ids.begin();
}

// `inMemory` means that the last run used the memory store. Then the plugin copies and the token prove
// nothing.
FolderRecord traced(const fs::path& dataDir, const WantedPlugins& wanted, bool inMemory) {
  FolderRecord record;
  if (!fs::is_directory(dataDir) || !holdsMoreThanTheHosts(dataDir)) return record;
  const Loaded loaded = inMemory ? Loaded() : loadedIn(dataDir);
  const fs::path usual = dataDir / "store";
  // Version 0.2.0 writes the token once the store is open.
  const bool hasRun = !inMemory && (fs::exists(dataDir / "operator.token") || isBarred(usual));
  const Ids owners = ownersOf(dataDir, wanted, loaded.stores);
  if (!owners.empty()) {
    record.store = likeliestOf(owners, wanted.store, kDefaultStore);
    record.consensus = likeliestOf(loaded.consensuses, wanted.consensus, kDefaultConsensus);
    record.ownFolder = !placeOf(dataDir, record) && fs::is_directory(dataDir / ownFolderOf(record.store));
    // Whether the default store was a member's shows when it is opened.
    record.member = hasRun && record.store != kDefaultStore &&
                    (placeOf(dataDir, record) || !loaded.stores.contains(kMemoryStore));
    return record;
  }
  const bool ours = wanted.store == kDefaultStore || wanted.store == kMemoryStore;
  if (ours && (!isVacant(usual) || isBarred(usual)))
    throw NodeFailure(kExitStore, "the data directory " + dataDir.string() +
                                      " holds files of another store than " + wanted.store +
                                      ", and no record that names it: name the plugin that " + "wrote " +
                                      usual.string() + ", or move the data directory aside");
  record.member = hasRun && wanted.store != kMemoryStore && !loaded.stores.contains(kMemoryStore);
  return record;
}

}  // namespace

bool isOfTheHost(const std::string& name) {
  return name == "plugins" || name == "dead-letters" || name == "sink-backlog" || name == "lost+found" ||
         name == "sink-types" || name == "service-ids" || name.starts_with("check-");
}

KnownFolder recognize(const fs::path& dataDir, const WantedPlugins& wanted) try {
  const std::optional<FolderRecord> record = readRecord(dataDir);
  if (record && record->store != kMemoryStore) return {*record, true};
  FolderRecord guess = traced(dataDir, wanted, record.has_value());
  const bool inDoubt = guess.store != kDefaultStore && fs::exists(dataDir / "store" / "store.db");
  return {std::move(guess), false, inDoubt};
} catch (const fs::filesystem_error& error) {
  throw NodeFailure(kExitStore, error.path1().string() + " cannot be read: " + error.code().message());
}

std::string holdsAnotherConsensus(const std::filesystem::path& dataDir, const FolderRecord& record,
                                  const std::string& wanted) {
  return "plugins.consensus = " + wanted + ": the data directory " + dataDir.string() +
         " holds the log of consensus " + record.consensus + "; allowed: " + record.consensus +
         ", or an empty data directory. If a rolling change is not possible (docs/plugins/swap.md), " +
         "run clusterkit snapshot save, stop all nodes, and run clusterkit snapshot restore into an empty "
         "directory " +
         "(docs/plugins/etcd.md)";
}

}  // namespace clusterkit
