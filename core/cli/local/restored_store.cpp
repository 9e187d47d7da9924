#include "cli/local/restored_store.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <clusterkit/plugin.hpp>

#include "cli/local/offline_consensus.hpp"
#include "cli/local/stopped_store.hpp"
#include "cluster/replication/snapshotter.hpp"
#include "datadir/prepared_folder.hpp"
#include "os/durable_files.hpp"

namespace fs = std::filesystem;

namespace clusterkit::cli {
namespace {

// Term and identity first: a snapshot never stands in a store that does not know its term.
void fill(const fs::path& folder, const RestoredNode& node, const ClusterState& state) {
  StoppedStore store(folder, node.store, StoreAccess::InPlace);
  OfflineConsensus consensus(store.host(), node.consensus);
  const std::string name(kIdentityName), identity = encodeIdentity(node.identity);
  std::vector<ck_named_value> values{{name.c_str(), span(identity)}};
  for (const auto& [key, value] : node.values) values.push_back({key.c_str(), span(value)});
  const ck_hard_state hard{state.appliedTerm.value, 0, 0};
  ck_store_batch batch{};
  batch.size = sizeof batch;
  batch.flags = CK_BATCH_SYNC;
  batch.hard = &hard;
  batch.meta = values.data();
  batch.meta_count = values.size();
  store.write(batch);
  SnapshotMeta meta;
  meta.index = state.appliedIndex;
  meta.term = state.appliedTerm.value;
  meta.config = consensus.soleConfig(meta.index, state.findNode(node.identity.member)->spec);
  store.write(meta, sourceOf(state));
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
  Draft(const RestoredNode& node, const ClusterState& state) : folder_(node.dataDir / "store.partial") {
    fs::remove_all(folder_);  // of a run that was interrupted
    fs::create_directory(folder_);
    try {
      fill(folder_, node, state);
      giveToOwnerOf(node.dataDir, folder_);
      syncAll(folder_);
    } catch (...) {
      remove();
      throw;
    }
  }
  ~Draft() { remove(); }
  Draft(const Draft&) = delete;
  Draft& operator=(const Draft&) = delete;

  void moveTo(const fs::path& path) const {
    fs::rename(folder_ / "store", path);
    sync(path.parent_path());
  }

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

}  // namespace

void createStore(const RestoredNode& node, const ClusterState& state) {
  const fs::path store = node.dataDir / "store";
  if (fs::exists(store))
    throw StoreNotReadable(node.dataDir.string() +
                           " holds a store already: name another folder, or remove it first");
  const bool made = !fs::exists(node.dataDir);
  PreparedFolder(node.dataDir).keep();
  try {
    const FolderLock alone = lockFolder(node.dataDir);
    if (fs::exists(store)) throw StoreNotReadable(node.dataDir.string() + " holds a store by now");
    Draft(node, state).moveTo(store);
  } catch (...) {
    std::error_code ignored;  // it stays when somebody else has begun to use it
    if (made) fs::remove(node.dataDir, ignored);
    throw;
  }
}

fs::path replaceStore(const RestoredNode& node, const ClusterState& state, const std::string& name) {
  const Draft draft(node, state);
  const fs::path other = unused(node.dataDir / name);
  draft.moveTo(other);
  exchange(node.dataDir / "store", other);
  return other;
}

}  // namespace clusterkit::cli
