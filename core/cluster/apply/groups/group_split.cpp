#include "cluster/apply/groups/group_split.hpp"

#include <algorithm>
#include <numeric>

#include "base/text.hpp"

namespace clusterkit {
namespace {

bool resizesRunningGroup(const ClusterState& state, const Group& group, const SetGroup& command) {
  return state.level >= kSplitLevel && command.partitions.value_or(group.partitions) != group.partitions &&
         state.runningWorkers(group.name) > 0;
}

bool hasRemovedPartitions(const ClusterState& state, const Group& group) {
  const auto beyond =
      state.groupPartitions.from(partitionKey(group.name, toString(PartitionId(group.partitions))));
  return beyond && beyond->value->group == group.name;
}

std::uint64_t runFingerprint(const ClusterState& state, const std::string& worker, const std::string& run) {
  return sipHash(state.facts->seed, worker + '\0' + run);
}

}  // namespace

bool startsSplit(const ClusterState& state, const Group& group, const SetGroup& command) {
  return resizesRunningGroup(state, group, command) &&
         command.partitions.value_or(0) % group.partitions == 0 && !hasRemovedPartitions(state, group);
}

std::optional<Outcome> whyNotResize(const ClusterState& state, const Group& group, const SetGroup& command) {
  if (command.force || !resizesRunningGroup(state, group, command) || startsSplit(state, group, command))
    return std::nullopt;
  const std::uint32_t count = command.partitions.value_or(0);
  if (count % group.partitions == 0)
    return refused(OutcomeCode::GroupInUse,
                   "group " + inQuotes(group.name) +
                       " is still releasing the partitions that were removed; try again afterwards");
  return refused(OutcomeCode::GroupInUse,
                 "partitions must be a multiple of " + std::to_string(group.partitions) + " while group " +
                     inQuotes(group.name) + " has workers, it is " + std::to_string(count) +
                     ": stop them first, or force the change");
}

void beginSplit(ApplyStep& step, GroupEdit& edit, std::uint32_t countBefore) {
  Group& group = edit.group();
  if (!group.splitting) group.formerCount = countBefore;
  group.splitting = true;
  for (std::uint32_t p = 0; p < group.formerCount; ++p) {
    GroupPartition parent = *step.state.findPartition(group.name, toString(PartitionId(p)));
    if (parent.isGranted()) {
      parent.formerEpoch = parent.epoch;
      parent.epoch = step.index;
    }
    edit.putPartition(parent);
  }
  for (WorkerRecord& worker : edit.workers()) {
    if (worker.status == WorkerStatus::Absent) continue;
    worker.unconfirmed = true;
    worker.version = step.index;  // A worker without grants must learn the count, too.
    edit.putWorker(worker);
  }
}

void abandonSplit(GroupEdit& edit) {
  edit.group().formerCount = edit.group().forgottenCount = 0;
  edit.group().splitting = false;
  for (WorkerRecord& worker : edit.workers()) {
    if (!worker.unconfirmed && !worker.countUnknown) continue;
    worker.unconfirmed = worker.countUnknown = false;
    edit.putWorker(worker);
    edit.grantReserved(worker);
  }
}

bool isSplitConfirmed(const ClusterState& state, const Group& group) {
  bool confirmed = true;
  state.forEachWorker(group.name, [&confirmed](const WorkerRecord& one) {
    if (one.unconfirmed) confirmed = false;  // rule Split
  });
  return confirmed && state.runningWorkers(group.name) > 0;
}

std::optional<std::uint32_t> countUsedBy(const ClusterState& state, const Group& group,
                                         const ReportWorker& report) {
  if (report.partitions || group.expiredRuns.empty()) return report.partitions;
  const auto known = std::ranges::find(group.expiredRuns, runFingerprint(state, report.worker, report.run),
                                       &ExpiredRun::fingerprint);
  return known != group.expiredRuns.end() ? std::optional(known->partitions) : std::nullopt;
}

bool acceptsCount(const Group& group, std::uint32_t count, bool running) {
  if (group.kind != GroupKind::Numbered || count == 0) return false;
  if (count == group.partitions) return true;
  return (group.splitting || running) && group.formerCount > 0 && count % group.formerCount == 0 &&
         group.partitions % count == 0;
}

bool mayUseForgottenCount(const ClusterState& state, const ReportWorker& report) {
  const Group* group = state.groups.find(report.group);
  return group != nullptr && group->forgottenCount != 0 && !countUsedBy(state, *group, report) &&
         !acceptsCount(*group, group->forgottenCount, false);
}

void rememberRun(const ClusterState& state, Group& group, const WorkerRecord& worker) {
  if (state.level < kSplitLevel || group.kind != GroupKind::Numbered || worker.countUnknown) return;
  std::vector<ExpiredRun>& runs = group.expiredRuns;
  const std::uint64_t fingerprint = runFingerprint(state, worker.id, worker.run);
  if (std::ranges::count(runs, fingerprint, &ExpiredRun::fingerprint) > 0) return;
  if (runs.size() >= kMaxExpiredRuns) {
    group.forgottenCount = std::gcd(group.forgottenCount, runs.front().partitions);
    runs.erase(runs.begin());
  }
  runs.push_back({fingerprint, worker.unconfirmed ? group.formerCount : group.partitions});
}

void forgetRun(const ClusterState& state, Group& group, const WorkerRecord& worker) {
  const std::uint64_t fingerprint = runFingerprint(state, worker.id, worker.run);
  std::erase_if(group.expiredRuns,
                [fingerprint](const ExpiredRun& one) { return one.fingerprint == fingerprint; });
}

}  // namespace clusterkit
