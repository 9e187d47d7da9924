// The part of the replicated state that holds groups. Empty below feature level 2.
#pragma once

#include <string>
#include <string_view>

#include "base/persistent_map.hpp"
#include "cluster/groups/group.hpp"

namespace clusterkit {

struct GroupState {
  PersistentMap<Group> groups;                              // by name
  PersistentMap<WorkerRecord> workers;                      // by workerKey()
  PersistentMap<GroupPartitionPointer> groupPartitions;     // by partitionKey()
  PersistentMap<GroupPartitionPointer> partitionsByWorker;  // those that have a worker, by keyAtWorker()
  LogIndex groupsChangedAt;  // no group has changed since; known since this node's last snapshot

  // Null when there is none.
  const WorkerRecord* findWorker(std::string_view group, std::string_view id) const;
  const GroupPartition* findPartition(std::string_view group, std::string_view name) const;
  // The partition that a key belongs to; in a group of tasks the key is a task's name.
  const GroupPartition* partitionFor(const Group& group, std::string_view key) const;
  // Null unless the partition is granted with this epoch.
  const GroupPartition* findGrant(std::string_view group, std::string_view name, LogIndex epoch) const;

  // Each calls `use` in the order of the keys. The maps must not change meanwhile.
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
