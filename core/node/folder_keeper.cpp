#include "node/folder_keeper.hpp"

#include <system_error>

#include "base/exit_code.hpp"
#include "datadir/folder_traces.hpp"
#include "datadir/recorded_options.hpp"
#include "datadir/store_change.hpp"
#include "datadir/store_places.hpp"

namespace clusterkit {

FolderKeeper::FolderKeeper(const Settings& settings, const ChosenPlugin& store, Log& log)
    : settings_(settings), store_(store), log_(log) {}

void FolderKeeper::take() {
  const std::filesystem::path& dataDir = settings_.node.dataDir;
  if (!inMemory()) lock_ = FolderLock::ofNode(dataDir);
  const KnownFolder known = recognize(dataDir, {settings_.plugins.store, settings_.plugins.consensus});
  record_ = known.record;
  inDoubt_ = known.inDoubt;
  const std::filesystem::path home = homeOf(dataDir, record_);
  if ((!record_.store.empty() && record_.store != settings_.plugins.store) ||
      home != store_.options.config().data_dir)
    throw NodeFailure(kExitStore, "another process has just changed the data directory " + dataDir.string());
  removeLeftovers(dataDir, record_, log_);
  onDisk_ = readRecord(dataDir);
  std::error_code error;  // The store reports why it cannot use the directory.
  std::filesystem::create_directory(home, dataDir, error);
}

void FolderKeeper::confirm(bool holdsLog) {
  record_.store = settings_.plugins.store;
  record_.consensus = settings_.plugins.consensus;
  record_.member = record_.member || holdsLog;
  if (!inMemory()) record_.options = recordOptions(settings_.store, store_.options, settings_.folders.base);
  write();
}

void FolderKeeper::onState(const ClusterState&, Events) {
  if (record_.member || inMemory()) return;
  record_.member = true;
  write();
}

// A full disk does not keep a node from serving what it has. The next start writes the record.
void FolderKeeper::write() try {
  const std::filesystem::path& dataDir = settings_.node.dataDir;
  if (onDisk_ != record_) writeRecord(dataDir, record_);
  onDisk_ = record_;
  // Without the bar, older versions would bootstrap a new cluster with the default store.
  const std::optional<std::string> place = placeOf(dataDir, record_);
  if (place && *place != "store" && isVacant(dataDir / "store")) bar(dataDir / "store");
} catch (const std::system_error& error) {
  log_.warn("folder_record_not_written", {{"reason", error.what()}});
}

}  // namespace clusterkit
