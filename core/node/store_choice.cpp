#include "node/store_choice.hpp"

#include <set>
#include <sstream>

#include "base/exit_code.hpp"
#include "cluster/model/sink_cursor.hpp"
#include "config/plugin_choice.hpp"
#include "datadir/folder_lock.hpp"
#include "datadir/identity.hpp"
#include "datadir/old_copy_mark.hpp"
#include "datadir/recorded_options.hpp"
#include "datadir/store_change.hpp"
#include "datadir/store_places.hpp"
#include "events/roster_entry.hpp"
#include "host/ports/restore_mark.hpp"
#include "node/access_memory.hpp"
#include "node/cursor_names.hpp"
#include "node/programs.hpp"
#include "node/settings_view.hpp"
#include "node/swap/grace_keeper.hpp"
#include "runtime/line_log.hpp"
#include "swap/log_record.hpp"

namespace clusterkit {
namespace {

CheckedOptions storeOptionsIn(const std::filesystem::path& home, Settings settings,
                              const ck_component& store) {
  settings.node.dataDir = home;
  return pluginOptions(settings, settings.store, store);
}

// Lists the named values that the host may have stored. Raft stores none of its own.
std::vector<std::string> namesOfTheCore(BlockingStore& store, const Settings& settings) {
  std::set<std::string> names{
      std::string(kIdentityName), std::string(kLocalSinks), kAccessName,     kRestoreMarkName,
      kOldCopyMarkName,           kLogRecordName,           kSinkRosterName, kProgramListName};
  std::istringstream listed(store.value(std::string(kLocalSinks)).value_or(""));
  for (std::string sink; std::getline(listed, sink);) names.insert(nameOfLocalCursor(sink));
  for (const SinkSettings& sink : settings.sinks)
    for (const std::string& cursor : localCursorsOf(sink.rules)) names.insert(nameOfLocalCursor(cursor));
  return {names.begin(), names.end()};
}

// Leaves the reason for `clusterkit store wait`. The caller holds the lock, and reports the failure itself.
void recordFailedChange(const Settings& settings, const std::string& reason, Log* log) try {
  std::optional<FolderRecord> record = readRecord(settings.node.dataDir);
  if (!record || record->store == settings.plugins.store) return;
  record->failedStore = settings.plugins.store;
  record->storeFailure = reason;
  writeRecord(settings.node.dataDir, *record);
} catch (const std::runtime_error& error) {
  if (log != nullptr) log->warn("folder_record_not_written", {{"reason", error.what()}});
}

FolderRecord changeTo(const ChosenPlugin& store, const ck_component& former, const Settings& settings,
                      const FolderRecord& record, const ChangeWatch& watch) try {
  const std::filesystem::path& dataDir = settings.node.dataDir;
  const StoreChange change{
      dataDir,
      settings.node.id,
      former,
      store.component,
      recordedOptions(recordedSection(dataDir, record), former, homeOf(dataDir, record)),
      storeOptionsIn(dataDir / ownFolderOf(store.component.id), settings, store.component),
      recordOptions(settings.store, store.options, settings.folders.base),
      [&](BlockingStore& old) { return namesOfTheCore(old, settings); },
      watch.trialStart};
  NoLog nobody;
  Log& log = watch.log != nullptr ? *watch.log : nobody;
  std::optional<GraceKeeper> grace;
  if (record.member && !watch.trialStart)
    grace.emplace(settings, clientAccessOf(settings.http), record.peers, log);
  return changeStore(change, record, log, watch.cancelled);
} catch (const PluginError& error) {
  refuseOptions("store", settings.store.origin, error);
}

}  // namespace

std::string ofAnotherConsensus(const Settings& settings, const FolderRecord& record) {
  return holdsAnotherConsensus(settings.node.dataDir, record, settings.plugins.consensus);
}

KnownFolder checkFolderPlugins(const Settings& settings, const PluginCatalog& catalog) {
  const PluginSettings& wanted = settings.plugins;
  KnownFolder known =
      recognize(settings.node.dataDir, {wanted.store, wanted.consensus, catalog.ids("store")});
  const FolderRecord& record = known.record;
  if (record.store.empty()) return known;
  // Without a record, the directory is of a version that cannot change its consensus while it runs.
  if (record.consensus != wanted.consensus && !known.recorded) {
    catalog.resolve("consensus", wanted.consensus);  // A misspelled id is reported as such.
    throw NodeFailure(kExitConfiguration, ofAnotherConsensus(settings, record));
  }
  if (wanted.store == kMemoryStore)
    throw NodeFailure(kExitConfiguration, "plugins.store = memory: the data directory " +
                                              settings.node.dataDir.string() + " holds the data of store " +
                                              record.store + ", which would be lost; allowed: a store that " +
                                              "keeps its data, or an empty data directory");
  return known;
}

bool changesStore(const Settings& settings, const FolderRecord& record) {
  return !record.store.empty() && record.store != settings.plugins.store;
}

const ck_component& formerStore(const Settings& settings, const FolderRecord& record,
                                const PluginCatalog& catalog, PluginLibraries& libraries) try {
  return libraries.component(catalog, "store", record.store);
} catch (const PluginRefused& refused) {
  throw PluginRefused("the data directory " + settings.node.dataDir.string() + " holds the data of store " +
                      record.store + ", and the change to " + settings.plugins.store +
                      " needs that plugin: " + refused.what());
}

void settleStore(const Settings& settings, FolderRecord record, ChosenPlugin& store,
                 const PluginCatalog& catalog, PluginLibraries& libraries, const ChangeWatch& watch) {
  const std::filesystem::path& dataDir = settings.node.dataDir;
  if (changesStore(settings, record)) {
    const FolderLock lock = FolderLock::ofNode(dataDir);
    if (const auto now = readRecord(dataDir); now && now->store != kMemoryStore && *now != record)
      throw NodeFailure(kExitStore,
                        "another process has just changed the data directory " + dataDir.string());
    try {
      record = changeTo(store, formerStore(settings, record, catalog, libraries), settings, record, watch);
    } catch (const std::exception& error) {
      recordFailedChange(settings, error.what(), watch.log);
      throw;
    }
  }
  if (record.ownFolder) store.options = storeOptionsIn(homeOf(dataDir, record), settings, store.component);
}

}  // namespace clusterkit
