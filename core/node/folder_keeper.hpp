// Holds the data folder for a running node, and keeps its record true. [loop], but for release().
#pragma once

#include <optional>

#include "cluster/replication/coordinator.hpp"
#include "config/chosen_plugins.hpp"
#include "datadir/folder_lock.hpp"
#include "datadir/folder_record.hpp"

namespace clusterkit {

class FolderKeeper final : public ClusterObserver {
 public:
  // All outlive it. It touches nothing yet.
  FolderKeeper(const Settings& settings, const ChosenPlugin& store, Log& log);

  // Before the store is opened. Throws NodeFailure.
  void take();
  const FolderRecord& record() const { return record_; }
  bool inDoubt() const { return inDoubt_; }  // as in KnownFolder
  // The store is open and this node's: the record names the plugins of this start.
  void confirm(bool holdsLog);
  void release() { lock_.reset(); }  // after the loop has ended

  // With its first state the folder has been a member, before any client is answered.
  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  bool inMemory() const { return settings_.plugins.store == kMemoryStore; }
  void write();

  const Settings& settings_;
  const ChosenPlugin& store_;
  Log& log_;
  std::optional<FolderLock> lock_;
  FolderRecord record_;
  bool inDoubt_ = false;
  std::optional<FolderRecord> onDisk_;
};

}  // namespace clusterkit
