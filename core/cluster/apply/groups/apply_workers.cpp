// Applies the joins, reports and ends of workers.
#include <algorithm>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "base/units.hpp"
#include "cluster/apply/groups/group_edit.hpp"
#include "cluster/apply/groups/group_split.hpp"
#include "cluster/apply/groups/worker_report.hpp"

namespace clusterkit {
namespace {

// Each failure is an event, and the state keeps only some thousands of those.
constexpr std::size_t kMaxFailuresPerReport = 32;

// A group that a worker creates gets a max_ttl that allows this worker's TTL.
SetGroup creationBy(const ReportWorker& report) {
  SetGroup creation{report.group, report.partitions};
  creation.maxTtl = std::clamp(report.ttl.value_or(Duration{}), GroupSettings().maxTtl, kMaxWorkerTtl);
  return creation;
}

// Returns whether the group is splitting, and the report does not confirm the new count.
bool lacksConfirmation(const ClusterState& state, const ReportWorker& report) {
  const Group* group = state.groups.find(report.group);
  return group != nullptr && group->splitting && countUsedBy(state, *group, report) != group->partitions;
}

// Returns the worker's record after the report, with its log indexes unchanged.
WorkerRecord workerAfter(const ClusterState& state, const ReportWorker& report,
                         const GroupSettings& settings) {
  const WorkerRecord* running = findRun(state, report);
  WorkerRecord worker = running != nullptr ? *running : WorkerRecord{report.group, report.worker, report.run};
  if (running == nullptr) worker.ttl = report.ttl.value_or(std::min(kDefaultWorkerTtl, settings.maxTtl));
  if (running == nullptr) worker.maxPartitions = report.maxPartitions;
  worker.countUnknown =
      running != nullptr ? running->countUnknown && !report.partitions : mayUseForgottenCount(state, report);
  if (report.address) worker.address = *report.address;
  if (report.zone) worker.zone = *report.zone;
  if (report.weight) worker.weight = *report.weight;
  if (report.leaving) worker.status = WorkerStatus::Leaving;
  if (running == nullptr || running->unconfirmed) worker.unconfirmed = lacksConfirmation(state, report);
  return worker;
}

bool differs(const ClusterState& state, const WorkerRecord& worker, const ReportWorker& report) {
  return (worker.unconfirmed && !lacksConfirmation(state, report)) ||
         (worker.countUnknown && report.partitions) ||
         (report.address && *report.address != worker.address) ||
         (report.zone && *report.zone != worker.zone) || (report.weight && *report.weight != worker.weight) ||
         (report.leaving && worker.status != WorkerStatus::Leaving);
}

const GroupPartition* grantOf(const ClusterState& state, const ReportWorker& report,
                              const ReleasedGrant& grant) {
  const GroupPartition* partition = state.findGrant(report.group, grant.partition, grant.epoch);
  return partition != nullptr && partition->worker == report.worker ? partition : nullptr;
}

// Returns the partition that a failure applies to, or null if it is already being released. During a split,
// that is the parent.
const GroupPartition* failedPartition(const ClusterState& state, const ReportWorker& report,
                                      const FailedGrant& failed) {
  const GroupPartition* partition = grantOf(state, report, {failed.partition, failed.epoch});
  if (partition == nullptr || partition->state != GrantState::Held) return nullptr;
  return state.findPartition(report.group, state.groups.find(report.group)->parentOf(failed.partition));
}

// Keeps the failures for one command, and returns their size. A release waits for its failure, which could
// not be recorded afterwards.
std::size_t keepNewFailures(const ClusterState& state, ReportWorker& report) {
  std::size_t bytes = 0;
  std::set<std::string> postponed;
  for (FailedGrant& one : std::exchange(report.failed, {})) {
    if (failedPartition(state, report, one) == nullptr) continue;
    if (report.failed.size() == kMaxFailuresPerReport) {
      postponed.insert(one.partition);
      continue;
    }
    bytes += one.partition.size() + one.reason.size() + 2 * kBytesBesideNames;
    report.failed.push_back(std::move(one));
  }
  std::erase_if(report.released, [&](const ReleasedGrant& one) { return postponed.contains(one.partition); });
  return bytes;
}

std::optional<Outcome> whyNotInGroup(const ClusterState& state, const ReportWorker& report) {
  const Group* group = state.groups.find(report.group);
  if (group == nullptr && report.partitions && !report.needsGroup)
    return whyNotSet(state, creationBy(report));
  if (group == nullptr) {
    Outcome refusal = noGroup(report.group);
    refusal.message += "; a worker that names partitions makes it";
    return refusal;
  }
  if (group->deleting) return beingDeleted(report.group);
  const auto count = countUsedBy(state, *group, report);
  const WorkerRecord* running = findRun(state, report);
  if (!count || acceptsCount(*group, *count, running != nullptr && !running->countUnknown))
    return std::nullopt;
  return refused(OutcomeCode::PartitionsDiffer,
                 "group " + inQuotes(group->name) + " has " + std::to_string(group->partitions) + " " +
                     std::string(toString(group->kind)) + ", the worker expects " + std::to_string(*count) +
                     " partitions" + (report.partitions ? "" : ", as when its lease expired: restart it"));
}

// During a split, the log names only parents, and only once the worker has also released all their children.
void keepReleasedParents(const ClusterState& state, const Group& group, ReportWorker& report) {
  std::set<std::string> released;
  for (const ReleasedGrant& one : report.released)
    if (grantOf(state, report, one) != nullptr) released.insert(one.partition);
  const auto isReleased = [&released](const std::string& name) { return released.contains(name); };
  std::erase_if(report.released, [&](const ReleasedGrant& one) {
    if (group.isChild(one.partition) || grantOf(state, report, one) == nullptr) return true;
    return released.erase(one.partition) == 0 ||
           !std::ranges::all_of(group.childrenOf(one.partition), isReleased);
  });
}

void join(ApplyStep& step, GroupEdit& edit, WorkerRecord worker) {
  worker.incarnation = worker.newAt = worker.version = step.index;
  forgetRun(step.state, edit.group(), worker);
  worker.drained = std::erase(edit.group().drainedIds, worker.id) > 0;
  if (const WorkerRecord* absent = edit.findWorker(worker.id)) {
    worker.drained = absent->drained;
    if (!edit.partitionsOf(worker).empty()) worker.newAt = absent->newAt;
  }
  edit.putWorker(worker);
  edit.grantReserved(worker);
  edit.finish(GroupChange::Kind::WorkerJoined, &worker);
}

void setDrained(ApplyStep& step, GroupEdit& edit, WorkerRecord worker, bool drained) {
  if (worker.drained == drained) return;
  worker.drained = drained;
  if (!drained) worker.newAt = step.index;
  edit.putWorker(worker);
  for (const GroupPartition& partition : edit.partitionsOf(worker))
    if (partition.state == GrantState::Reserved) edit.vacate(partition, false);
  edit.finish(GroupChange::Kind::WorkerChanged, &worker);
}

}  // namespace

const WorkerRecord* findRun(const ClusterState& state, const ReportWorker& report) {
  const WorkerRecord* worker = state.findWorker(report.group, report.worker);
  return worker != nullptr && worker->status != WorkerStatus::Absent && worker->run == report.run ? worker
                                                                                                  : nullptr;
}

Outcome evictedWorker(const ClusterState& state, const WorkerRecord& worker) {
  const bool deleting = state.groups.find(worker.group)->deleting;
  return refused(OutcomeCode::WorkerEnded, (deleting ? "group " + inQuotes(worker.group) + " is being deleted"
                                                     : "worker " + inQuotes(worker.id) + " was evicted") +
                                               ": stop all work; this lease is not renewed");
}

std::optional<Outcome> whyNotReport(const ClusterState& state, const ReportWorker& report) {
  const WorkerRecord* known = state.findWorker(report.group, report.worker);
  const WorkerRecord* running = findRun(state, report);
  if (running != nullptr && running->status == WorkerStatus::Evicted) return evictedWorker(state, *running);
  if (running == nullptr && report.leaving)
    return refused(OutcomeCode::WorkerEnded,
                   "worker " + inQuotes(report.worker) + " has left, or has lost its lease");
  if (auto refusal = whyNotInGroup(state, report)) return refusal;
  const Group* group = state.groups.find(report.group);
  GroupSettings settings = group != nullptr ? group->settings : GroupSettings();
  if (group == nullptr) settings.maxTtl = creationBy(report).maxTtl.value_or(settings.maxTtl);
  if (std::string fault = faultOf(workerAfter(state, report, settings), settings); !fault.empty())
    return refused(OutcomeCode::InvalidArgument, std::move(fault));
  if (running != nullptr && report.maxPartitions != 0 && report.maxPartitions != running->maxPartitions)
    return refused(OutcomeCode::InvalidArgument,
                   "max_partitions must stay " + std::to_string(running->maxPartitions) +
                       " within this run, it is " + std::to_string(report.maxPartitions));
  if (running != nullptr && report.ttl && *report.ttl != running->ttl)
    return refused(OutcomeCode::InvalidArgument, "ttl must stay " + formatDuration(running->ttl) +
                                                     " within this run, it is " +
                                                     formatDuration(*report.ttl));
  if (known != nullptr && running == nullptr && known->status != WorkerStatus::Absent)  // rule Run
    return refused(
        OutcomeCode::WorkerRuns,
        "worker " + inQuotes(known->id) + " has another run; ask again until that one has left or expired");
  if (known == nullptr && state.workers.size() >= kMaxWorkers)
    return refused(OutcomeCode::QuotaExceeded, "all groups together may have 10000 workers");
  return std::nullopt;
}

bool isNews(const ClusterState& state, const ReportWorker& report) {
  const WorkerRecord* worker = findRun(state, report);
  return worker == nullptr || differs(state, *worker, report) ||
         std::ranges::any_of(
             report.failed,
             [&](const FailedGrant& one) { return failedPartition(state, report, one) != nullptr; }) ||
         std::ranges::any_of(report.released, [&](const ReleasedGrant& one) {
           return grantOf(state, report, one) != nullptr;
         });
}

ReportWorker forTheLog(const ClusterState& state, ReportWorker report) {
  std::size_t bytes = keepNewFailures(state, report);
  if (const Group* group = state.groups.find(report.group); group != nullptr && group->splitting)
    keepReleasedParents(state, *group, report);
  for (ReleasedGrant& one : std::exchange(report.released, {})) {
    if (grantOf(state, report, one) == nullptr) continue;
    bytes += one.partition.size() + kBytesBesideNames;
    if (bytes > kMaxListBytes) break;
    report.released.push_back(std::move(one));
  }
  return report;
}

Outcome applyBody(ApplyStep& step, const ReportWorker& command) {
  ClusterState& state = step.state;
  if (auto refusal = whyNotReport(state, command)) return *std::move(refusal);
  if (!isNews(state, command)) return {};
  if (state.groups.find(command.group) == nullptr) applyBody(step, creationBy(command));
  GroupEdit edit(step, *state.groups.find(command.group));
  const WorkerRecord* before = findRun(state, command);
  const WorkerRecord worker = workerAfter(state, command, edit.group().settings);
  if (before == nullptr) {
    join(step, edit, worker);
    return {};
  }
  const bool changes = differs(state, *before, command), wasUnknown = before->countUnknown;
  // Failures come first: after a confirmation, their events would end a split before the releases below.
  for (const FailedGrant& failed : command.failed)
    if (const GroupPartition* partition = failedPartition(state, command, failed))
      edit.fail(*partition, failed.reason, false);
  edit.putWorker(workerAfter(state, command, edit.group().settings));
  if (wasUnknown) edit.grantReserved(worker);
  const bool returns =
      worker.status == WorkerStatus::Leaving && !worker.drained && edit.group().settings.grace > Duration{};
  for (const ReleasedGrant& released : command.released)
    if (const GroupPartition* partition = grantOf(state, command, released)) edit.vacate(*partition, returns);
  edit.finish(changes ? GroupChange::Kind::WorkerChanged : GroupChange::Kind::GrantsChanged, &worker);
  return {};
}

Outcome applyBody(ApplyStep& step, const EndWorker& command) {
  const WorkerRecord* worker = step.state.findWorker(command.group, command.worker);
  if (worker == nullptr) return noWorker(command.group, command.worker);
  const bool absent = worker->status == WorkerStatus::Absent;
  if (command.incarnation ? worker->incarnation != command.incarnation : worker->run != command.run)
    return refused(OutcomeCode::WorkerRuns, "worker " + inQuotes(worker->id) + " has another run");
  if (absent && !command.incarnation) return {};
  WorkerEnd reason = WorkerEnd::Left;
  if (command.incarnation) reason = absent ? WorkerEnd::GraceOver : WorkerEnd::Expired;
  if (worker->status == WorkerStatus::Evicted) reason = WorkerEnd::Evicted;
  GroupEdit edit(step, *step.state.groups.find(command.group));
  const GroupPartition* fatal = step.state.findPartition(command.group, command.fatalPartition);
  if (fatal != nullptr && fatal->state == GrantState::Held && fatal->worker == command.worker)
    edit.fail(*fatal, "its workers die soon after they get it", true);
  edit.endWorker(*edit.findWorker(command.worker), reason, command.skipsGrace);
  return {};
}

Outcome applyBody(ApplyStep& step, const ControlWorker& command) {
  const Group* group = step.state.groups.find(command.group);
  if (group == nullptr) return noGroup(command.group);
  const WorkerRecord* worker = step.state.findWorker(command.group, command.worker);
  GroupEdit edit(step, *group);
  if (command.action != ControlWorker::Action::Evict &&
      std::erase(edit.group().drainedIds, command.worker) > 0) {
    if (command.action == ControlWorker::Action::Undrain) edit.finish(GroupChange::Kind::Changed);
    return {};
  }
  if (worker == nullptr || (command.incarnation && command.incarnation != worker->incarnation))
    return noWorker(command.group, command.worker);
  if (command.action == ControlWorker::Action::Evict)
    edit.evict(*worker);
  else
    setDrained(step, edit, *worker, command.action == ControlWorker::Action::Drain);
  return {};
}

}  // namespace clusterkit
