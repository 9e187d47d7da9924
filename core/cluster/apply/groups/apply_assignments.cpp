// Assigns partitions to workers by the leader's plan, and stores the operators' pins, which that plan
// follows.
#include <algorithm>

#include "base/text.hpp"
#include "cluster/apply/groups/group_edit.hpp"

namespace clusterkit {
namespace {

// The plan may be older than the state. An assignment that is no longer possible is skipped, and the leader
// plans again.
void assign(GroupEdit& edit, GroupPartition partition, const std::string& to) {
  const WorkerRecord* worker = edit.findWorker(to);
  if (partition.removed || worker == nullptr || !worker->takesPartitions()) return;
  if (partition.state == GrantState::Reserved && partition.pinnedTo != to && partition.worker != to) return;
  if (!partition.isGranted()) return edit.grant(std::move(partition), to);  // rule Release
  if (partition.state == GrantState::Held && partition.worker == to) return;
  partition.state = GrantState::Releasing;  // rule Final
  partition.next = to;
  edit.putPartition(partition);
}

void recordHealth(ApplyStep& step, GroupEdit& edit, const AssignPartitions& command) {
  for (const ReleasedGrant& one : command.recovered) {
    const GroupPartition* known = step.state.findGrant(command.group, one.partition, one.epoch);
    if (known == nullptr || known->state != GrantState::Held) continue;
    GroupPartition partition = *known;
    partition.failure.reset();
    edit.putPartition(partition);
  }
  for (const WorkerHold& hold : command.holds) {
    const WorkerRecord* known = edit.findWorker(hold.worker);
    if (known == nullptr || known->status == WorkerStatus::Absent) continue;
    WorkerRecord worker = *known;
    worker.heldBack = hold.reason;
    if (hold.reason.empty()) worker.newAt = step.index;
    edit.putWorker(worker);
  }
}

}  // namespace

Outcome applyBody(ApplyStep& step, const AssignPartitions& command) {
  const Group* group = step.state.groups.find(command.group);
  if (group == nullptr) return noGroup(command.group);
  if (group->waits)
    return refused(OutcomeCode::IllegalTransition,
                   "group " + inQuotes(command.group) + " waits after a restore");
  GroupEdit edit(step, *group);
  for (const PartitionAssignment& one : command.assignments) {
    const GroupPartition* partition = step.state.findPartition(command.group, one.partition);
    if (partition == nullptr || edit.group().paused) continue;
    if (one.worker.empty() && partition->isGranted() && step.state.level >= kWorkerHealthLevel)
      edit.revoke(*partition);
    else
      assign(edit, *partition, one.worker);
  }
  recordHealth(step, edit, command);
  edit.group().plannedAt = std::max(edit.group().plannedAt, command.plannedAt);
  edit.group().byLoad = command.byLoad;
  const bool onlyGrants = command.holds.empty() && command.recovered.empty();
  edit.finish(onlyGrants ? GroupChange::Kind::GrantsChanged : GroupChange::Kind::Changed);
  return {};
}

Outcome applyBody(ApplyStep& step, const PinPartition& command) {
  const Group* group = step.state.groups.find(command.group);
  if (group == nullptr) return noGroup(command.group);
  const GroupPartition* known = step.state.findPartition(command.group, group->parentOf(command.partition));
  if (known == nullptr || known->removed)
    return refused(OutcomeCode::NotFound,
                   "group " + inQuotes(command.group) + " has no partition " + inQuotes(command.partition));
  if (known->pinnedTo == command.worker) return {};
  if (!command.worker.empty() && step.state.findWorker(command.group, command.worker) == nullptr)
    return noWorker(command.group, command.worker);
  GroupEdit edit(step, *group);
  GroupPartition partition = *known;
  partition.pinnedTo = command.worker;
  edit.putPartition(partition);
  edit.finish(GroupChange::Kind::Changed);
  return {};
}

}  // namespace clusterkit
