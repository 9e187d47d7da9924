#include "cli/local/restored_store.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <clusterkit/plugin.hpp>

#include "cli/local/offline_consensus.hpp"
#include "cli/local/stopped_store.hpp"
#include "cli/output/progress.hpp"
#include "cli/output/words.hpp"
#include "cluster/replication/snapshotter.hpp"
#include "datadir/folder_traces.hpp"
#include "datadir/prepared_folder.hpp"
#include "datadir/store_places.hpp"
#include "host/ports/restore_mark.hpp"
#include "net/bound_name.hpp"
#include "os/durable_files.hpp"
#include "runtime/line_log.hpp"

namespace fs = std::filesystem;

namespace clusterkit::cli {
namespace {

ck_store_batch batchOf(const std::vector<ck_named_value>& values, const ck_hard_state* hard) {
  ck_store_batch batch{};
  batch.hard = hard;
  batch.meta = values.data();
  batch.meta_count = values.size();
  return batch;
}

// Term and identity first: a snapshot never stands in a store that does not know its term.
void writeState(BlockingStore& store, OfflineConsensus& consensus, std::vector<ck_named_value> values,
                const ClusterState& state, const RestoredNode& restored) {
  const std::string mark = restoreMarkOf(state.appliedIndex);
  if (consensus.hasEngine()) values.push_back({kRestoreMarkName, span(mark)});
  const ck_hard_state hard{state.appliedTerm.value, 0, 0};
  store.write(batchOf(values, &hard));
  SnapshotMeta meta;
  meta.index = state.appliedIndex;
  meta.term = state.appliedTerm.value;
  meta.config = consensus.soleConfig(meta.index, state.findNode(restored.identity.member)->spec);
  Progress progress;
  std::uint64_t written = 0;
  store.write(meta, [&, pieces = sourceOf(state)]() mutable {
    std::optional<std::string> piece = pieces();
    written += piece ? piece->size() : 0;
    progress.show("has written " + sizeInWords(written) + " into the store", written, restored.expectedBytes);
    return piece;
  });
}

// `state` may be null.
void fill(const fs::path& folder, const RestoredNode& restored, const ClusterState* state) try {
  StoppedNode& node = restored.node;
  NoLog log;
  BlockingStore store(node.store(), node.storeOptions(node.storeSection(), folder), log);
  const std::string name(kIdentityName), identity = encodeIdentity(restored.identity);
  if (!store.image().empty() || store.value(name))
    throw StoreRefused(
        "store " + store.id() + " holds data in a place that its options name, and cannot " +
        "write a new store beside it: move that data aside for a restore, or change the store");
  OfflineConsensus consensus(store.host(), node.consensus(), node.consensusOptions(folder));
  std::vector<ck_named_value> values{{name.c_str(), span(identity)}};
  for (const auto& [key, value] : restored.values) values.push_back({key.c_str(), span(value)});
  if (state != nullptr)
    writeState(store, consensus, std::move(values), *state, restored);
  else
    store.write(batchOf(values, nullptr));
  store.close();
} catch (const StoreFailure& failure) {
  throw StoreRefused("store " + failure.store + " did not take the new data: " + failure.what());
}

// Whoever runs the node owns its folder, and must own what is made in it by root.
void giveToOwnerOf(const fs::path& dataDir, const fs::path& made) {
  struct stat owner {};
  if (::geteuid() != 0 || ::stat(dataDir.c_str(), &owner) != 0) return;
  const auto give = [&](const fs::path& path) {
    if (::lchown(path.c_str(), owner.st_uid, owner.st_gid) != 0)
      throw StoreNotReadable(path.string() + " cannot be given to the owner of " + dataDir.string() + ": " +
                             std::generic_category().message(errno));
  };
  for (const auto& item : fs::recursive_directory_iterator(made)) give(item.path());
  give(made);
}

// The store in a folder of its own, which goes away with this object.
class Draft {
 public:
  Draft(const RestoredNode& restored, const ClusterState* state)
      : folder_(restored.node.dataDir() / "store.partial") {
    fs::remove_all(folder_);  // of a run that was interrupted
    fs::create_directory(folder_);
    try {
      fill(folder_, restored, state);
      giveToOwnerOf(restored.node.dataDir(), folder_);
      syncAll(folder_);
    } catch (...) {
      remove();
      throw;
    }
  }
  ~Draft() { remove(); }
  Draft(const Draft&) = delete;
  Draft& operator=(const Draft&) = delete;

  const fs::path& folder() const { return folder_; }

 private:
  void remove() const {
    std::error_code ignored;  // the next run removes it
    fs::remove_all(folder_, ignored);
  }
  const fs::path folder_;
};

fs::path unused(const fs::path& wanted) {
  fs::path path = wanted;
  for (int number = 2; fs::exists(path); ++number) path = wanted.string() + "." + std::to_string(number);
  return path;
}

void moveDurably(const fs::path& from, const fs::path& to) {
  fs::rename(from, to);
  sync(to.parent_path());
}

// Of a store whose files have other names than the usual ones, nobody knows whether they are gone.
void refuseOtherStore(const StoppedNode& node) {
  const fs::path& dataDir = node.dataDir();
  const FolderRecord& planned = node.record();
  const FolderRecord before = recognize(dataDir, {planned.store, planned.consensus}).record;
  const bool unknown = !before.store.empty() && !before.ownFolder && before.store != kDefaultStore &&
                       before.store != planned.store;
  if (unknown || !isVacant(dataDir / "store") || placeOf(dataDir, before) || placeOf(dataDir, planned) ||
      !isVacant(dataDir / ownFolderOf(planned.store)))
    throw StoreNotReadable(dataDir.string() +
                           " holds a store already: name another directory, or move it aside first");
}

// The record goes first. A node whose restore was cut short knows that it lacks a store, and founds no cluster.
void install(const Draft& draft, const fs::path& dataDir, FolderRecord record) {
  for (const fs::directory_entry& entry : fs::directory_iterator(draft.folder()))
    if (!isVacant(dataDir / entry.path().filename()))
      throw StoreNotReadable(dataDir.string() +
                             " holds a store already: name another directory, or move it aside first");
  writeRecord(dataDir, record);
  fs::remove(net::boundNameFile(dataDir));
  if (moveUp(draft.folder(), record.store)) return;
  record.ownFolder = true;
  writeRecord(dataDir, record);
  moveDurably(draft.folder(), homeOf(dataDir, record));
}

void create(const RestoredNode& restored, const ClusterState* state) {
  const fs::path& dataDir = restored.node.dataDir();
  refuseOtherStore(restored.node);
  const bool made = !fs::exists(dataDir);
  PreparedFolder(dataDir).keep();
  try {
    const StoppedNode::Locks alone = restored.node.lock(FolderLock::Use::Change);
    refuseOtherStore(restored.node);
    install(Draft(restored, state), dataDir, restored.node.record());
  } catch (...) {
    std::error_code ignored;  // it stays when somebody else has begun to use it
    if (made) fs::remove(dataDir, ignored);
    throw;
  }
}

}  // namespace

void createStore(const RestoredNode& restored, const ClusterState& state) { create(restored, &state); }
void createEmptyStore(const RestoredNode& restored) { create(restored, nullptr); }

void checkNewStore(StoppedNode& node) {
  refuseOtherStore(node);
  checkDataFolder(node.dataDir());
  (void)node.lock(FolderLock::Use::Change);
  (void)node.storeOptions(node.storeSection(), node.dataDir());
  (void)node.consensusOptions(node.dataDir());
}

fs::path replaceStore(const RestoredNode& restored, const ClusterState& state, const std::string& suffix) {
  const fs::path& dataDir = restored.node.dataDir();
  FolderRecord record = restored.node.record();
  const Draft draft(restored, &state);
  fs::remove(net::boundNameFile(dataDir));  // The only member of a cluster may take another name.
  const std::optional<std::string> sole = soleEntryOf(draft.folder());
  if (record.ownFolder || (sole && fs::is_directory(dataDir / *sole))) {
    const fs::path present = record.ownFolder ? homeOf(dataDir, record) : dataDir / sole.value_or("");
    fs::path other = unused(present.string() + suffix);
    moveDurably(record.ownFolder ? draft.folder() : draft.folder() / present.filename(), other);
    exchange(present, other);
    return other;
  }
  // The store's files lie among others, and stay there. The record is the one step.
  record.ownFolder = true;
  const fs::path home = homeOf(dataDir, record);
  if (fs::exists(home)) moveDurably(home, unused(home.string() + suffix));  // of a run that was interrupted
  moveDurably(draft.folder(), home);
  writeRecord(dataDir, record);
  return dataDir;
}

void undoReplacement(const fs::path& dataDir) {
  const std::optional<FolderRecord> record = readRecord(dataDir);
  if (record && record->ownFolder) return undoExchange(homeOf(dataDir, *record));
  undoExchange(dataDir / "store");
  if (record) undoExchange(dataDir / usualFolderOf(record->store));
}

}  // namespace clusterkit::cli
