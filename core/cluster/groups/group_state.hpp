// The part of the replicated state that holds groups. It is empty below feature level 2.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "base/persistent_map.hpp"
#include "cluster/fields/change_log.hpp"
#include "cluster/groups/group.hpp"

namespace clusterkit {

// A GroupItem names a worker or a partition of a group.
enum class GroupItemKind : std::uint8_t { Worker, Partition };
using GroupItem = std::pair<GroupItemKind, std::string>;

struct GroupState {
  PersistentMap<Group> groups;                           // The key is the name.
  PersistentMap<WorkerRecord> workers;                   // The key is workerKey().
  PersistentMap<GroupPartitionPointer> groupPartitions;  // The key is partitionKey().
  // `partitionsByWorker` indexes the partitions that have a worker, by keyAtWorker().
  PersistentMap<GroupPartitionPointer> partitionsByWorker;
  // No group has changed since `groupsChangedAt`. Loading a snapshot sets it to the snapshot's index.
  LogIndex groupsChangedAt;
  // The key is the group's name. A group that has not changed since the snapshot was loaded has no entry.
  PersistentMap<ChangeLog<GroupItem>> groupChanges;

  ChangeLog<GroupItem> changesOf(const Group& group) const;

  // The lookups return null if there is no such record.
  const WorkerRecord* findWorker(std::string_view group, std::string_view id) const;
  const GroupPartition* findPartition(std::string_view group, std::string_view name) const;
  // Returns the partition that a key belongs to, or null. In a group of tasks, the key is a task's name.
  const GroupPartition* partitionFor(const Group& group, std::string_view key) const;
  // Returns the partition if it is granted with this epoch, and otherwise null.
  const GroupPartition* findGrant(std::string_view group, std::string_view name, LogIndex epoch) const;
  // Returns whether a write with this epoch is allowed. The epoch from before a split is, until the holder
  // confirms the new count, so that it can write a last checkpoint.
  bool passesFence(std::string_view group, std::string_view name, LogIndex epoch) const;
  // Counts the workers that have a lease.
  std::size_t runningWorkers(std::string_view group) const;

  // Each of these calls `use` in key order. The maps must not change during the call.
  void forEachWorker(std::string_view group, const auto& use) const {
    const std::string prefix = groupPrefix(group);
    for (auto at = workers.from(prefix); at && at->key.starts_with(prefix); ++at) use(at->value);
  }
  void forEachPartition(std::string_view group, const auto& use) const {
    const std::string prefix = groupPrefix(group);
    for (auto at = groupPartitions.from(prefix); at && at->key.starts_with(prefix); ++at) use(*at->value);
  }
  void forEachPartitionOf(const WorkerRecord& worker, const auto& use) const {
    const std::string prefix = keyOf(worker) + '\0';
    for (auto at = partitionsByWorker.from(prefix); at && at->key.starts_with(prefix); ++at) use(*at->value);
  }
};

std::string keyAtWorker(const GroupPartition& partition);

}  // namespace clusterkit
