// Holds the data directory while a node runs.
#pragma once

#include <mutex>
#include <optional>

#include "cluster/replication/coordinator.hpp"
#include "config/chosen_plugins.hpp"
#include "datadir/folder_lock.hpp"
#include "datadir/folder_record.hpp"
#include "node/swap/running_plugins.hpp"

namespace clusterkit {

// DirectoryKeeper holds the lock of the data directory, and keeps its record (folder.json) up to date. Use it
// on the node loop, except for release(). Its disk I/O blocks. A record that cannot be written is logged, and
// the node continues.
class DirectoryKeeper final : public ClusterObserver {
 public:
  // Does not touch the disk yet. All arguments must outlive the object.
  DirectoryKeeper(const Settings& settings, const RunningPlugins& plugins, Workers& diskWorker, Log& log);

  // Locks the directory (unless the store is in memory), reads its record and removes leftovers of a store
  // change, as the release that made them would. It changes nothing else in an existing directory. Call it
  // before the store is opened. Throws NodeFailure if the directory is in use, cannot be recognized, or was
  // just changed by another process.
  void take();
  const FolderRecord& record() const { return record_; }
  // See KnownFolder::inDoubt.
  bool inDoubt() const { return inDoubt_; }
  // Writes the plugins of this start into the record. Call it once the store is open and known to be this
  // node's. `holdsLog` marks the directory as a member's.
  void confirm(bool holdsLog);
  // Records the plugins again after a switch, without waiting for the disk.
  void pluginsChanged();
  // Releases the lock. Call it after the loop and the disk worker have ended.
  void release();

  // Marks the directory as a member's at the first state, before any client gets a response.
  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  // Stores the certificate name to which the cluster binds this member (net/bound_name.hpp).
  void onMembers(std::span<const Member> members, LogIndex) override;
  void setMember(MemberId self, std::uint64_t boot);

 private:
  bool inMemory() const { return settings_.plugins.store == kMemoryStore; }
  void notePlugins();
  void write();
  void writeLater();
  void writeQueued();

  const Settings& settings_;
  const ChosenPlugin& store_;
  const RunningPlugins& plugins_;
  Workers& diskWorker_;
  Log& log_;
  std::optional<FolderLock> lock_;
  FolderRecord record_;
  bool inDoubt_ = false;
  // This is the record as it is on disk, or nothing if there is none.
  std::optional<FolderRecord> onDisk_;
  std::mutex writing_;   // It guards onDisk_ and the file.
  std::mutex queueing_;  // It guards queued_ and queuedName_, and is never held during I/O.
  std::optional<FolderRecord> queued_;
  std::optional<std::string> queuedName_;
  LogIndex topologyIndex_;
  MemberId self_;
  std::uint64_t boot_ = 0;
  // The node has started without its former transport, and the cluster has not recorded this start yet. The
  // record keeps that transport meanwhile, so that the next start can use it again.
  bool transportUnproven_ = false;
  std::string boundName_;  // This is the name on disk, or the queued one.
};

}  // namespace clusterkit
