// The store of a node that does not run, opened by its own plugin on a private copy: opening a store repairs, syncs and
// locks, and all of that happens to the copy, which goes away again. Blocking; one thread at a time.
#pragma once

#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "cli/local/stopped_node.hpp"
#include "cluster/model/state.hpp"
#include "datadir/blocking_store.hpp"
#include "datadir/data_copy.hpp"

namespace clusterkit::cli {

// The plugin refuses the data, as it would at a start; the text says why and what to do.
class StoreRefused : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// All throw StoreRefused for what the plugin finds damaged.
class StoppedStore {
 public:
  // The caller holds the node's locks meanwhile. Also throws StoreNotReadable.
  explicit StoppedStore(StoppedNode& node);
  ~StoppedStore();
  StoppedStore(const StoppedStore&) = delete;
  StoppedStore& operator=(const StoppedStore&) = delete;

  const StoreImage& image() const { return store_->image(); }
  // What the plugin warned of at the open, one line each.
  std::vector<std::string> warnings() const;
  std::optional<Identity> identity();  // nothing: the folder has never been part of a cluster
  std::optional<Snapshot> snapshot();  // the newest
  std::optional<std::string> value(const std::string& name);  // a small one of the core's
  std::vector<StoredEntry> entries(LogIndex from);  // the next megabyte of the log; empty behind its end
  bool knowsTermsOf(const std::vector<StoredEntry>& entries) { return store_->knowsTermsOf(entries); }

  // For other plugins of the node.
  OfflineHost& host() { return store_->host(); }
  const std::filesystem::path& folder() const { return copy_->folder(); }

 private:
  class Warnings;

  CheckedOptions makeCopy(StoppedNode& node);
  template <class Call>
  auto told(Call call);

  std::unique_ptr<Warnings> warnings_;
  std::unique_ptr<DataCopy> copy_;
  std::unique_ptr<BlockingStore> store_;
};

// The state that a snapshot holds. Throws StoreRefused.
ClusterState stateOf(const Snapshot& snapshot);

}  // namespace clusterkit::cli
