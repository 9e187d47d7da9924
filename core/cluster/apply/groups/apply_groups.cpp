// Creates, changes and deletes groups.
#include <algorithm>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "base/units.hpp"
#include "cluster/apply/groups/group_edit.hpp"
#include "cluster/apply/groups/group_split.hpp"
#include "placement/partition_id.hpp"

namespace clusterkit {
namespace {

using PartitionNames = std::set<std::string>;

bool namesTasks(const SetGroup& command) {
  return command.tasks || !command.addedTasks.empty() || !command.removedTasks.empty();
}

GroupSettings settingsAfter(const Group* group, const SetGroup& command) {
  const GroupSettings before = group != nullptr ? group->settings : GroupSettings();
  return {
      command.grace.value_or(before.grace),         command.delay.value_or(before.delay),
      command.maxTtl.value_or(before.maxTtl),       command.releaseTimeout.value_or(before.releaseTimeout),
      command.tolerance.value_or(before.tolerance), command.allowEmpty.value_or(before.allowEmpty)};
}

// The partitions that a command adds to a group and removes from it. Names that would change nothing are left
// out.
struct PartitionChanges {
  PartitionNames added, removed;
};

PartitionChanges changesBy(const ClusterState& state, const SetGroup& command) {
  PartitionChanges changes;
  PartitionNames& added = changes.added;
  for (std::uint32_t p = 0; p < command.partitions.value_or(0); ++p) added.insert(toString(PartitionId(p)));
  if (command.tasks) added.insert(command.tasks->names.begin(), command.tasks->names.end());
  added.insert(command.addedTasks.begin(), command.addedTasks.end());
  changes.removed.insert(command.removedTasks.begin(), command.removedTasks.end());
  if (command.partitions || command.tasks)
    state.forEachPartition(command.group, [&](const GroupPartition& one) {
      if (!added.contains(one.name)) changes.removed.insert(one.name);
    });
  const auto isThere = [&](const std::string& name) {
    const GroupPartition* known = state.findPartition(command.group, name);
    return known != nullptr && !known->removed;
  };
  std::erase_if(added, isThere);
  std::erase_if(changes.removed, [&](const std::string& name) { return !isThere(name); });
  return changes;
}

std::size_t namesCompared(const Group* group, const SetGroup& command) {
  const std::size_t named = command.tasks ? command.tasks->names.size() : command.partitions.value_or(0);
  const bool replacesAll = group != nullptr && (command.partitions || command.tasks);
  return named + command.addedTasks.size() + command.removedTasks.size() +
         (replacesAll ? group->partitions : 0);
}

std::string faultOfTasks(const SetGroup& command) {
  if (command.tasks && (!command.addedTasks.empty() || !command.removedTasks.empty()))
    return "tasks replaces all tasks, and goes with neither add_tasks nor remove_tasks";
  const PartitionNames removed(command.removedTasks.begin(), command.removedTasks.end());
  for (const std::string& name : command.tasks ? command.tasks->names : command.addedTasks) {
    if (std::string fault = faultOfTaskName(name); !fault.empty()) return fault;
    if (removed.contains(name)) return "task " + inQuotes(name) + " is both added and removed";
  }
  return {};
}

std::string faultOfPartitions(const Group* group, const SetGroup& command) {
  const std::string it = "group " + inQuotes(command.group);
  if (command.partitions && namesTasks(command)) return "a group has either partitions or tasks";
  if (group == nullptr && !command.partitions && !command.tasks && command.addedTasks.empty())
    return "there is no " + it + " yet: name its partitions or its tasks";
  if (group != nullptr && group->kind == GroupKind::Tasks && command.partitions)
    return it + " has tasks, and no numbered partitions";
  if (group != nullptr && group->kind == GroupKind::Numbered && namesTasks(command))
    return it + " has numbered partitions, and no tasks";
  if (command.partitions && (*command.partitions < 1 || *command.partitions > kMaxPartitionsOfGroup))
    return "partitions must be 1 to 16384, it is " + std::to_string(*command.partitions);
  return faultOfTasks(command);
}

// No running worker's TTL may exceed max_ttl, because the wait after a restore relies on that.
std::string faultOfMaxTtl(const ClusterState& state, const SetGroup& command) {
  std::string fault;
  if (!command.maxTtl) return fault;
  state.forEachWorker(command.group, [&](const WorkerRecord& worker) {
    if (worker.status != WorkerStatus::Absent && worker.ttl > *command.maxTtl)
      fault = "max_ttl must be at least the ttl of worker " + worker.id + ", " + formatDuration(worker.ttl);
  });
  return fault;
}

std::optional<Outcome> overGroupQuota(const ClusterState& state, const Group* group,
                                      const SetGroup& command) {
  if (group == nullptr && state.groups.size() >= kMaxGroups)
    return refused(OutcomeCode::QuotaExceeded, "a cluster may have 1000 groups");
  // The names are not built for a new numbered group, because every worker that finds no group runs this
  // check.
  const bool isNew = group == nullptr && command.partitions;
  const PartitionChanges changes = isNew ? PartitionChanges() : changesBy(state, command);
  const std::size_t added = isNew ? command.partitions.value_or(0) : changes.added.size();
  const std::size_t after = (group != nullptr ? group->partitions : 0) + added - changes.removed.size();
  if (after > kMaxPartitionsOfGroup)
    return refused(OutcomeCode::QuotaExceeded,
                   "a group may have 16384 tasks, this one would have " + std::to_string(after));
  // A partition that is removed counts until it is released.
  if (state.groupPartitions.size() + added > kMaxPartitionsOfAllGroups)
    return refused(OutcomeCode::QuotaExceeded, "all groups together may have 100000 partitions and tasks, " +
                                                   std::to_string(state.groupPartitions.size()) +
                                                   " are there");
  return std::nullopt;
}

// A new group also waits shortly after a restore: it may have been created after the backup, and its workers
// may still be running.
Group newGroup(const ApplyStep& step, const SetGroup& command) {
  Group group{command.group, command.partitions ? GroupKind::Numbered : GroupKind::Tasks};
  group.created = step.index;
  const WallTime restored = step.state.restoredAt;
  group.waits = restored != WallTime{} && step.now - restored < settingsAfter(nullptr, command).maxTtl;
  return group;
}

// Failures are forgotten, so that every partition is tried at once when the group is resumed.
void releaseForPause(GroupEdit& edit) {
  for (GroupPartition& partition : edit.partitions()) {
    partition.failure.reset();
    if (partition.isGranted())
      edit.revoke(std::move(partition));
    else
      edit.vacate(std::move(partition), false);
  }
}

}  // namespace

std::optional<Outcome> whyNotSet(const ClusterState& state, const SetGroup& command) {
  const Group* group = state.groups.find(command.group);
  if (group != nullptr && group->deleting) return beingDeleted(command.group);
  std::string fault = faultOfGroupName(command.group);
  if (fault.empty()) fault = faultOfPartitions(group, command);
  if (fault.empty()) fault = faultOf(settingsAfter(group, command));
  if (fault.empty()) fault = faultOfMaxTtl(state, command);
  if (!fault.empty()) return refused(OutcomeCode::InvalidArgument, std::move(fault));
  if (auto refusal = group != nullptr ? whyNotResize(state, *group, command) : std::nullopt) return refusal;
  return overGroupQuota(state, group, command);
}

Outcome applyBody(ApplyStep& step, const SetGroup& command) {
  const Group* known = step.state.groups.find(command.group);
  step.spend(namesCompared(known, command));
  if (auto refusal = whyNotSet(step.state, command)) return *std::move(refusal);
  const GroupSettings settings = settingsAfter(known, command);
  const auto [added, removed] = changesBy(step.state, command);
  GroupEdit edit(step, known != nullptr ? *known : newGroup(step, command));
  const std::uint32_t countBefore = edit.group().partitions;
  const bool splits = known != nullptr && startsSplit(step.state, *known, command);
  const bool awaitsCounts = edit.group().splitting || edit.group().forgottenCount != 0;
  const bool paused = command.paused.value_or(edit.group().paused);
  const bool resizes =
      !added.empty() || !removed.empty() || (command.force && command.partitions && awaitsCounts);
  if (known == nullptr || known->settings != settings || resizes || known->paused != paused) {
    edit.group().settings = settings;
    if (resizes && !splits && command.partitions) {
      abandonSplit(edit);
      if (command.force) edit.group().expiredRuns.clear();
    }
    for (const std::string& name : added) edit.addPartition(name);
    for (const std::string& name : removed)
      edit.removePartition(*step.state.findPartition(command.group, name));
    if (splits) beginSplit(step, edit, countBefore);
    if (!std::exchange(edit.group().paused, paused) && paused) releaseForPause(edit);
    edit.finish(known != nullptr ? GroupChange::Kind::Changed : GroupChange::Kind::Created);
  }
  return {OutcomeCode::Applied, {}, edit.group().created.value, {}};
}

Outcome applyBody(ApplyStep& step, const DeleteGroup& command) {
  const Group* group = step.state.groups.find(command.group);
  if (group == nullptr) return noGroup(command.group);
  if (group->deleting) return {};
  GroupEdit edit(step, *group);
  const std::size_t running = step.state.runningWorkers(command.group);
  if (running > 0 && !command.force)
    return refused(OutcomeCode::GroupInUse,
                   "group " + inQuotes(command.group) + " has " + std::to_string(running) +
                       (running == 1 ? " worker" : " workers") + ": stop them first, or force the deletion");
  abandonSplit(edit);
  for (GroupPartition& partition : edit.partitions()) edit.removePartition(std::move(partition));
  edit.evictAll();
  edit.group().deleting = true;
  edit.finish(GroupChange::Kind::Changed);
  return {};
}

// The worker that held a partition at the time of the backup may still hold it, or another worker may.
void doubtGrants(ApplyStep& step) {
  step.state.restoredAt = step.now;
  const PersistentMap<Group> groups = step.state.groups;
  for (const auto& entry : groups) {
    GroupEdit edit(step, entry.value);
    edit.group().waits = true;
    const std::vector<WorkerRecord> workers = edit.workers();
    for (WorkerRecord worker : workers) {
      worker.status = WorkerStatus::Absent;  // This way none gets what another one gives up.
      edit.putWorker(worker);
    }
    for (const WorkerRecord& worker : workers) edit.endWorker(worker, WorkerEnd::Restored);
    if (workers.empty()) edit.finish(GroupChange::Kind::Changed);
  }
}

Outcome applyBody(ApplyStep& step, const ResumeGrants& command) {
  const Group* group = step.state.groups.find(command.group);
  if (group == nullptr) return noGroup(command.group);
  if (!group->waits) return {};
  GroupEdit edit(step, *group);
  edit.group().waits = false;
  edit.finish(GroupChange::Kind::Changed);
  return {};
}

}  // namespace clusterkit
