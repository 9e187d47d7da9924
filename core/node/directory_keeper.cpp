#include "node/directory_keeper.hpp"

#include <system_error>

#include "base/exit_code.hpp"
#include "cluster/codec/upgrade.hpp"
#include "datadir/folder_traces.hpp"
#include "datadir/recorded_options.hpp"
#include "datadir/store_change.hpp"
#include "datadir/store_places.hpp"
#include "net/bound_name.hpp"
#include "net/named_key.hpp"
#include "os/replace_file.hpp"

namespace clusterkit {

DirectoryKeeper::DirectoryKeeper(const Settings& settings, const RunningPlugins& plugins, Workers& diskWorker,
                                 Log& log)
    : settings_(settings),
      store_(plugins.chosen.store),
      plugins_(plugins),
      diskWorker_(diskWorker),
      log_(log) {}

void DirectoryKeeper::take() {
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
  boundName_ = net::readBoundName(dataDir);
  std::error_code error;  // The store reports why it cannot use the directory.
  std::filesystem::create_directory(home, dataDir, error);
}

void DirectoryKeeper::confirm(bool holdsLog) {
  record_.store = settings_.plugins.store;
  record_.failedStore.clear();
  record_.storeFailure.clear();
  record_.addresses = settings_.keptAddresses;
  transportUnproven_ =
      holdsLog && !record_.transport.empty() && record_.transport != plugins_.transport().component.id;
  notePlugins();
  record_.member = record_.member || holdsLog;
  if (!inMemory()) record_.options = recordOptions(settings_.store, store_.options, settings_.folders.base);
  write();
}

void DirectoryKeeper::setMember(MemberId self, std::uint64_t boot) {
  self_ = self;
  boot_ = boot;
}

void DirectoryKeeper::notePlugins() {
  record_.consensus = plugins_.consensus().component.id;
  const ChosenPlugins& chosen = plugins_.chosen;
  record_.consensusOptions =
      plugins_.changesConsensus ? chosen.formerConsensusRecord : chosen.consensusRecord;
  record_.changesConsensus = plugins_.changesConsensus;
  if (transportUnproven_) return;
  record_.transport = plugins_.transport().component.id;
  record_.changesTransport = plugins_.changesTransport;
  if (!plugins_.changesTransport)
    record_.transportOptions = plugins_.atOwnPort ? chosen.ownPortRecord : chosen.transportRecord;
}

void DirectoryKeeper::pluginsChanged() {
  notePlugins();
  writeLater();
}

void DirectoryKeeper::release() {
  writeQueued();
  lock_.reset();
}

void DirectoryKeeper::onState(const ClusterState& state, Events) {
  constexpr std::size_t kMaxPeers = 5;
  if (transportUnproven_) {
    const NodeRecord* own = state.findNode(self_);
    transportUnproven_ = own == nullptr || own->spec.boot != boot_;
    if (!transportUnproven_) pluginsChanged();
  }
  const bool hasMigrated = !record_.migrated && !isMigrating(state);
  if (inMemory() || (record_.member && !hasMigrated && state.topologyIndex == topologyIndex_)) return;
  topologyIndex_ = state.topologyIndex;
  const FolderRecord before = record_;
  record_.member = true;
  record_.migrated = record_.migrated || hasMigrated;
  record_.cluster = state.facts->id;
  record_.peers.clear();
  for (auto node = state.nodes.begin(); node && record_.peers.size() < kMaxPeers; ++node)
    if (node->key != settings_.node.id) record_.peers.push_back(node->value->spec.httpAddress);
  if (!before.member)
    write();
  else if (record_ != before)
    writeLater();
}

void DirectoryKeeper::write() {
  {
    const std::lock_guard lock(queueing_);
    queued_ = record_;
  }
  writeQueued();
}

// If the worker's queue is full, the next write or release() takes the record.
void DirectoryKeeper::writeLater() {
  const std::lock_guard lock(queueing_);
  queued_ = record_;
  (void)diskWorker_.tryRun([this] { writeQueued(); });
}

// The only member of a cluster may take another name.
void DirectoryKeeper::onMembers(std::span<const Member> members, LogIndex) {
  for (const Member& member : members) {
    if (member.peer.member != self_ || inMemory()) continue;
    const std::string bound = members.size() > 1 ? net::nameInKey(member.peer.publicKey).value_or("") : "";
    if (std::exchange(boundName_, bound) == bound) return;
    const std::lock_guard lock(queueing_);
    queuedName_ = bound;
    (void)diskWorker_.tryRun([this] { writeQueued(); });
  }
}

// A full disk does not keep a node from serving what it has. The next start writes the record.
void DirectoryKeeper::writeQueued() try {
  const std::lock_guard alone(writing_);
  std::unique_lock lock(queueing_);
  const std::optional<FolderRecord> record = std::exchange(queued_, std::nullopt);
  const std::optional<std::string> bound = std::exchange(queuedName_, std::nullopt);
  lock.unlock();
  if (bound) replaceFile(net::boundNameFile(settings_.node.dataDir), *bound + "\n");
  if (!record) return;
  const std::filesystem::path& dataDir = settings_.node.dataDir;
  try {
    if (onDisk_ != record) writeRecord(dataDir, *record);
  } catch (const std::system_error&) {
    lock.lock();
    if (!queued_) queued_ = record;  // release() tries again.
    throw;
  }
  onDisk_ = record;
  // Without the bar, older versions would bootstrap a new cluster with the default store.
  const std::optional<std::string> place = placeOf(dataDir, *record);
  if (place && *place != "store" && isVacant(dataDir / "store")) bar(dataDir / "store");
} catch (const std::system_error& error) {
  log_.warn("folder_record_not_written", {{"reason", error.what()}});
}

}  // namespace clusterkit
