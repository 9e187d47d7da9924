#include "cluster/apply/groups/group_edit.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "cluster/apply/groups/group_split.hpp"
#include "cluster/codec/collections.hpp"

namespace clusterkit {

Outcome noGroup(std::string_view group) {
  return refused(OutcomeCode::NotFound, "there is no group " + inQuotes(group));
}

Outcome noWorker(std::string_view group, std::string_view worker) {
  return refused(OutcomeCode::NotFound, "group " + inQuotes(group) + " has no worker " + inQuotes(worker));
}

Outcome beingDeleted(std::string_view group) {
  return refused(
      OutcomeCode::GroupInUse,
      "group " + inQuotes(group) + " is being deleted, and goes when the leases of its workers are over");
}

std::vector<WorkerRecord> GroupEdit::workers() const {
  std::vector<WorkerRecord> all;
  step_.state.forEachWorker(group_.name, [&all](const WorkerRecord& one) { all.push_back(one); });
  return all;
}

std::vector<GroupPartition> GroupEdit::partitions() const {
  std::vector<GroupPartition> all;
  step_.state.forEachPartition(group_.name, [&all](const GroupPartition& one) { all.push_back(one); });
  return all;
}

std::vector<GroupPartition> GroupEdit::partitionsOf(const WorkerRecord& worker) const {
  std::vector<GroupPartition> all;
  step_.state.forEachPartitionOf(worker, [&all](const GroupPartition& one) { all.push_back(one); });
  return all;
}

void GroupEdit::putWorker(const WorkerRecord& worker) {
  step_.spend();
  changedItems_.emplace_back(GroupItemKind::Worker, worker.id);
  if (const WorkerRecord* before = group_.heldBack > 0 ? findWorker(worker.id) : nullptr;
      before != nullptr && !before->heldBack.empty())
    --group_.heldBack;
  if (!worker.heldBack.empty()) ++group_.heldBack;
  if (put(step_.state.workers, step_.seed(), worker)) ++group_.workers;
}

void GroupEdit::endWorker(WorkerRecord worker, WorkerEnd reason, bool skipsGrace) {
  const bool mayReturn = !skipsGrace && (reason == WorkerEnd::Left || reason == WorkerEnd::Expired) &&
                         worker.status != WorkerStatus::Evicted && group_.settings.grace > Duration{};
  if (reason != WorkerEnd::Left && reason != WorkerEnd::GraceOver) rememberRun(step_.state, group_, worker);
  worker.unconfirmed = worker.countUnknown = false;
  worker.heldBack.clear();
  // The status changes first, so that the worker gets none of its own partitions again.
  worker.status = WorkerStatus::Absent;
  worker.incarnation = step_.index;
  putWorker(worker);
  for (GroupPartition& partition : partitionsOf(worker))
    vacate(std::move(partition), mayReturn && !worker.drained);
  if (!mayReturn) forget(worker);
  finish(GroupChange::Kind::WorkerLeft, &worker, toString(reason));
}

void GroupEdit::evict(WorkerRecord worker) {
  if (worker.status == WorkerStatus::Absent) return endWorker(std::move(worker), WorkerEnd::Evicted);
  if (worker.status == WorkerStatus::Evicted) return;
  worker.status = WorkerStatus::Evicted;  // rule Evict
  putWorker(worker);
  finish(GroupChange::Kind::WorkerChanged, &worker);
}

void GroupEdit::evictAll() {
  for (WorkerRecord& worker : workers()) {
    if (worker.status == WorkerStatus::Absent) {
      forget(worker);
      continue;
    }
    worker.status = WorkerStatus::Evicted;
    putWorker(worker);
  }
}

void GroupEdit::forget(const WorkerRecord& worker) {
  step_.spend();
  changedItems_.emplace_back(GroupItemKind::Worker, worker.id);
  step_.state.workers.erase(keyOf(worker));
  --group_.workers;
  if (!worker.drained || step_.state.level < kWorkerHealthLevel) return;
  if (group_.drainedIds.size() >= kMaxDrainedIds) group_.drainedIds.erase(group_.drainedIds.begin());
  group_.drainedIds.push_back(worker.id);
}

void GroupEdit::putPartition(const GroupPartition& partition) {
  if (group_.isChild(partition.name)) return;
  replace(partition.name, &partition);
  for (std::string& name : group_.childrenOf(partition.name)) {
    GroupPartition child = partition;
    child.name = std::move(name);
    replace(child.name, &child);
  }
}

void GroupEdit::addPartition(const std::string& name) {
  const GroupPartition* known = step_.state.findPartition(group_.name, name);
  GroupPartition partition = known != nullptr ? *known : GroupPartition{group_.name, name};
  partition.removed = false;
  replace(name, &partition);
}

void GroupEdit::removePartition(GroupPartition partition) {
  if (!partition.isGranted()) return replace(partition.name, nullptr);
  partition.removed = true;
  partition.state = GrantState::Releasing;
  partition.next.clear();
  partition.pinnedTo.clear();
  putPartition(partition);
}

void GroupEdit::grant(GroupPartition partition, const std::string& worker) {
  partition.state = GrantState::Held;
  partition.worker = worker;
  partition.epoch = step_.index;
  partition.formerEpoch = {};
  partition.next.clear();
  putPartition(partition);
}

void GroupEdit::vacate(GroupPartition partition, bool reserve) {
  const WorkerRecord* next = findWorker(partition.next);
  if (next != nullptr && next->takesPartitions()) return grant(std::move(partition), next->id);
  reserve = reserve && partition.state != GrantState::Releasing;
  partition.state = reserve ? GrantState::Reserved : GrantState::Free;
  if (!reserve) partition.worker.clear();
  partition.next.clear();
  putPartition(partition);
  if (partition.removed) replace(partition.name, nullptr);
}

void GroupEdit::grantReserved(const WorkerRecord& worker) {
  if (!worker.takesPartitions()) return;
  std::uint32_t granted = 0;
  for (GroupPartition& partition : partitionsOf(worker)) {
    if (partition.state != GrantState::Reserved) continue;
    if (worker.maxPartitions == 0 || ++granted <= worker.maxPartitions)
      grant(std::move(partition), worker.id);
    else
      vacate(std::move(partition), false);
  }
}

void GroupEdit::revoke(GroupPartition partition) {
  partition.state = GrantState::Releasing;
  partition.next.clear();
  putPartition(partition);
}

// A retry after a crash may interrupt the other partitions of a worker, so it waits much longer.
void GroupEdit::fail(GroupPartition partition, std::string_view reason, bool crashed) {
  const WorkerRecord worker = *findWorker(partition.worker);
  const std::uint32_t failures = partition.failure ? partition.failure->count + 1 : 1;
  const Duration pause = crashed ? penaltyAfter(failures, healthPeriodOf(worker))
                                 : std::chrono::seconds(std::min(1 << std::min(failures - 1, 6U), 60));
  reason = reason.substr(0, kMaxFailureReason);
  partition.failure = PartitionFailure{failures, worker.id, std::string(reason), pause, crashed};
  change_.partition = partition.name;
  change_.failures = failures;
  revoke(std::move(partition));
  finish(GroupChange::Kind::PartitionFailed, &worker, reason);
}

// Stores `after` under `name`, or deletes the partition if `after` is null.
void GroupEdit::replace(const std::string& name, const GroupPartition* after) {
  ClusterState& state = step_.state;
  step_.spend(2);
  changedItems_.emplace_back(GroupItemKind::Partition, name);
  const std::string key = partitionKey(group_.name, name);
  if (const GroupPartitionPointer* known = state.groupPartitions.find(key)) {
    const GroupPartition& before = **known;
    count(before, -1);
    if (after != nullptr) noteGrant(before, *after);
    if (!before.worker.empty()) state.partitionsByWorker.erase(keyAtWorker(before));
  }
  if (after == nullptr) {
    state.groupPartitions.erase(key);
    return;
  }
  count(*after, 1);
  auto record = std::make_shared<const GroupPartition>(*after);
  if (!after->worker.empty()) state.partitionsByWorker.set(keyAtWorker(*after), record, 0);
  put(state.groupPartitions, step_.seed(), key, std::move(record));
}

void GroupEdit::count(const GroupPartition& partition, int change) {
  if (partition.removed) return;
  const auto add = [change](std::uint32_t& counter) { counter = change > 0 ? counter + 1 : counter - 1; };
  add(group_.partitions);
  if (partition.isGranted()) add(group_.granted);
  if (partition.state == GrantState::Releasing) add(group_.releasing);
  if (partition.state == GrantState::Reserved) add(group_.reserved);
  if (partition.isFailing()) add(group_.failing);
}

void GroupEdit::noteGrant(const GroupPartition& before, const GroupPartition& after) {
  if (before.state == after.state && before.epoch == after.epoch && before.worker == after.worker) return;
  if (before.isGranted()) touched_.insert(before.worker);
  if (after.isGranted()) touched_.insert(after.worker);
  if (++change_.grantsChanged <= GroupChange::kMaxListed)
    change_.grants.push_back({after.name, after.state, after.worker, after.epoch});
  else
    change_.grants.clear();
}

// A client that has missed changes of more than half the group reads the whole map.
void GroupEdit::recordChanges() {
  constexpr std::size_t kMinRemembered = 128;
  ChangeLog<GroupItem> log = step_.state.changesOf(group_);
  log.add(step_.index, std::exchange(changedItems_, {}),
          kMinRemembered + (group_.partitions + group_.workers) / 2);
  step_.state.groupChanges.set(group_.name, std::move(log), 0);
}

void GroupEdit::finish(GroupChange::Kind kind, const WorkerRecord* worker, std::string_view reason) {
  GroupChange change = std::exchange(change_, {});
  change.kind = kind;
  change.group = group_.name;
  change.reason = reason;
  if (worker != nullptr) {
    change.worker = worker->id;
    change.run = worker->run;
  }
  step_.emit(std::move(change));

  for (const std::string& id : std::exchange(touched_, {})) {
    const WorkerRecord* known = findWorker(id);
    if (known == nullptr) continue;
    WorkerRecord changed = *known;
    changed.version = step_.index;
    putWorker(changed);
  }
  if (group_.splitting && kind != GroupChange::Kind::GrantsChanged) {
    step_.spend(group_.workers / 16);
    group_.splitting = !isSplitConfirmed(step_.state, group_);
  }
  recordChanges();
  group_.version = step_.state.groupsChangedAt = step_.index;
  if (!group_.deleting || group_.workers > 0) {
    put(step_.state.groups, step_.seed(), group_);
    return;
  }
  step_.state.groups.erase(group_.name);
  step_.state.groupChanges.erase(group_.name);
  step_.emit(GroupChange{GroupChange::Kind::Deleted, group_.name});
}

}  // namespace clusterkit
