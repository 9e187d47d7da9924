#include "cluster/groups/group_state.hpp"

#include "placement/partition_hash.hpp"

namespace clusterkit {

const WorkerRecord* GroupState::findWorker(std::string_view group, std::string_view id) const {
  return workers.find(workerKey(group, id));
}

const GroupPartition* GroupState::findPartition(std::string_view group, std::string_view name) const {
  const GroupPartitionPointer* found = groupPartitions.find(partitionKey(group, name));
  return found != nullptr ? found->get() : nullptr;
}

const GroupPartition* GroupState::partitionFor(const Group& group, std::string_view key) const {
  if (group.partitions == 0) return nullptr;
  const GroupPartition* found =
      group.kind == GroupKind::Tasks
          ? findPartition(group.name, key)
          : findPartition(group.name, toString(partitionOfKey(key, group.partitions)));
  return found != nullptr && !found->removed ? found : nullptr;
}

const GroupPartition* GroupState::findGrant(std::string_view group, std::string_view name,
                                            LogIndex epoch) const {
  const GroupPartition* found = findPartition(group, name);
  return found != nullptr && found->isGranted() && found->epoch == epoch ? found : nullptr;  // rule Name
}

bool GroupState::passesFence(std::string_view group, std::string_view name, LogIndex epoch) const {
  if (findGrant(group, name, epoch) != nullptr) return true;
  const GroupPartition* found = findPartition(group, name);
  return found != nullptr && found->isGranted() && epoch && found->formerEpoch == epoch &&
         findWorker(group, found->worker)->unconfirmed;
}

std::size_t GroupState::runningWorkers(std::string_view group) const {
  std::size_t running = 0;
  forEachWorker(
      group, [&running](const WorkerRecord& one) { running += one.status != WorkerStatus::Absent ? 1 : 0; });
  return running;
}

ChangeLog<GroupItem> GroupState::changesOf(const Group& group) const {
  const ChangeLog<GroupItem>* known = groupChanges.find(group.name);
  return known != nullptr ? *known : ChangeLog<GroupItem>(std::max(group.version, group.created));
}

std::string keyAtWorker(const GroupPartition& partition) {
  return workerKey(partition.group, partition.worker) + partitionKey({}, partition.name);
}

}  // namespace clusterkit
