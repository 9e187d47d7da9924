#include "diagnosis/group_check.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <thread>
#include <utility>

#include "base/api_states.hpp"
#include "base/reported_state.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cluster/groups/group.hpp"
#include "http/common/query.hpp"

namespace clusterkit::diagnosis {
namespace {

constexpr std::chrono::milliseconds kBetweenLooks{200}, kHandOver{2000};
constexpr std::size_t kMaxPartitionsNamed = 3, kMaxGroupsNamed = 20;

// A partition that was granted between two looks has another epoch.
using FreePartition = std::pair<std::string, std::uint64_t>;

// A group with partitions that are neither granted nor reserved.
struct IdleGroup {
  std::uint64_t count = 0;
  std::vector<FreePartition> partitions = {};  // empty if only the count is known
  std::string unit = "partition";
  std::string reason = {};  // with the remedy
  bool mayPass = false;     // the problem may resolve itself shortly
};

struct GroupsSample {
  std::uint64_t groups = 0, partitions = 0, workers = 0, reserved = 0, resting = 0, heldBack = 0;
  std::vector<std::string> failures;
  std::map<std::string, IdleGroup> idle;
};

std::string numberOf(std::uint64_t number, const std::string& what) {
  return std::to_string(number) + " " + what + (number == 1 ? "" : "s");
}

void explain(const JsonBody& map, IdleGroup& idle) {
  const std::string name = textIn(map, "name");
  std::string drained;
  bool takes = false, hasCapacity = false, confirmed = map.has("splitting_from");
  for (const JsonBody& worker : map.objects("workers")) {
    if (stateIn<WorkerStatus>(worker, "status") != WorkerStatus::Active) continue;
    if (worker.flag("drained") == true) {
      if (drained.empty()) drained = textIn(worker, "id");
      continue;
    }
    takes = true;
    confirmed |= worker.flag("unconfirmed") != true;
    hasCapacity |= !worker.has("max_partitions") || worker.number("grants") < worker.number("max_partitions");
  }
  const bool waits = stateIn<GroupStatus>(map, "state") == GroupStatus::Waiting;
  idle.mayPass = takes && !waits;
  if (waits)
    idle.reason = "after a restore nothing is granted for " + textIn(map, "max_ttl") +
                  "; if no worker from before runs, clusterkit group resume " + name;
  else if (!takes && !drained.empty())
    idle.reason =
        "all its workers are drained; start another one, or clusterkit group undrain " + name + " " + drained;
  else if (!takes)
    idle.reason = "no worker runs; start one (docs/develop/workers.md), or clusterkit group delete " + name +
                  "; if that is intended, clusterkit group pause " + name;
  else if (!hasCapacity)
    idle.reason = "every worker has reached its max_partitions; start another one";
  else if (!confirmed)
    idle.reason = "its workers may use a former partition count; restart them with the present one";
  else if (map.number("without_worker") == map.number("partition_count") &&
           parseDuration(textIn(map, "delay")) > 2 * kBetweenLooks)
    idle.reason = "the first plan waits for more workers; wait, or lower delay=" + textIn(map, "delay") +
                  " by clusterkit group set " + name;
  else
    idle.reason = "it has workers, but the leader grants nothing; see the lines above, and the leader's log";
}

IdleGroup parseIdleGroup(const JsonBody& map) {
  IdleGroup idle;
  for (const JsonBody& one : map.objects("partitions"))
    if (stateIn<GrantState>(one, "state") == GrantState::Free && !one.has("failure"))
      idle.partitions.emplace_back(textIn(one, "partition"), one.requiredNumber("epoch"));
  idle.count = idle.partitions.size();
  if (stateIn<GroupKind>(map, "kind") == GroupKind::Tasks) idle.unit = "task";
  explain(map, idle);
  return idle;
}

void addFailures(const JsonBody& map, std::vector<std::string>& findings) {
  const std::string group = textIn(map, "name");
  std::vector<std::string> names;
  std::string first;
  for (const JsonBody& one : map.objects("partitions")) {
    if (one.flag("failing") != true || names.size() > kMaxPartitionsNamed) continue;
    names.push_back(names.size() < kMaxPartitionsNamed ? oneLine(textIn(one, "partition")) : "...");
    const JsonBody failure = one.requiredObject("failure");
    if (first.empty())
      first = names[0] + " failed on " + textIn(failure, "worker") + ": " + textIn(failure, "reason");
  }
  if (!names.empty())
    findings.push_back(
        group + " has " +
        numberOf(map.number("failing").value_or(names.size()),
                 stateIn<GroupKind>(map, "kind") == GroupKind::Tasks ? "failing task" : "failing partition") +
        " (" + joined(names) + "): " + first + "; see clusterkit group show " + group);
  for (const JsonBody& worker : map.objects("workers"))
    if (worker.text("held_back") == kHeldForLostResponses && worker.number("grants") > 0U)
      findings.push_back(
          "worker " + textIn(worker, "id") + " of " + group +
          " does not acknowledge its grants: check the network path to it, or start another worker");
}

std::vector<JsonBody> allGroups(Source& client) {
  std::vector<JsonBody> all;
  for (std::string after;;) {
    const JsonBody page =
        parseResponse(checked(client.get("/v1/groups?limit=1000&consistency=local" + after)));
    for (JsonBody& group : page.objects("groups")) all.push_back(std::move(group));
    if (page.flag("has_more") != true) return all;
    after = "&after=" + http::percentEncode(page.requiredText("next_after"));
  }
}

GroupsSample sampleFromMaps(Source& client) {
  GroupsSample sample;
  for (const JsonBody& group : allGroups(client)) {
    ++sample.groups;
    sample.partitions += group.requiredNumber("partition_count");
    sample.workers += group.requiredNumber("worker_count");
    sample.reserved += group.requiredNumber("reserved");
    sample.heldBack += group.number("held_back").value_or(0);
    if (stateIn<GroupStatus>(group, "state") == GroupStatus::Paused ||
        (group.flag("allow_empty") == true && group.number("worker_count") == 0U)) {
      ++sample.resting;
      continue;
    }
    if (group.number("without_worker") == group.number("reserved") && !group.has("failing") &&
        !group.has("held_back"))
      continue;
    const std::string name = group.requiredText("name");
    const http::ClientAnswer map =
        client.get("/v1/groups/" + http::percentEncode(name) + "?consistency=local");
    if (map.status == 404) continue;  // deleted meanwhile
    const JsonBody body = parseResponse(checked(map));
    addFailures(body, sample.failures);
    if (IdleGroup idle = parseIdleGroup(body); idle.count > 0) sample.idle.emplace(name, std::move(idle));
  }
  return sample;
}

// Reads lines such as: clusterkit_group_workers{group="mail"} 2
GroupsSample sampleFromMetrics(Source& client) {
  using ByGroup = std::map<std::string, std::uint64_t>;
  std::map<std::string, ByGroup> gauges;
  for (const std::string& line : splitTrimmed(checked(client.get("/metrics")), '\n'))
    if (const auto parts = splitTrimmed(line, '"');
        line.starts_with("clusterkit_group_") && parts.size() == 3)
      gauges[line.substr(0, line.find('{'))][parts[1]] =
          http::parseDecimal(line.substr(line.rfind(' ') + 1)).value_or(0);
  GroupsSample sample;
  for (const auto& [name, partitions] : gauges["clusterkit_group_partitions"]) {
    const std::uint64_t reserved = gauges["clusterkit_group_partitions_reserved"][name],
                        without = gauges["clusterkit_group_partitions_without_worker"][name];
    ++sample.groups;
    sample.partitions += partitions;
    sample.workers += gauges["clusterkit_group_workers"][name];
    sample.reserved += reserved;
    sample.heldBack += gauges["clusterkit_group_workers_held_back"][name];
    const std::uint64_t failing = gauges["clusterkit_group_partitions_failing"][name];
    if (gauges["clusterkit_group_idle"][name] != 0)
      ++sample.resting;
    else if (failing > 0)
      sample.failures.push_back(name + " has " + numberOf(failing, "failing partition") +
                                ": this token lacks the permission groups=read, which would show why");
    else if (without > reserved)
      sample.idle[name] = {.count = without - reserved,
                           .reason = "this token lacks the permission groups=read, which would show why",
                           .mayPass = true};
  }
  return sample;
}

// Keeps in `later` only the partitions that had no worker the whole time.
void keepLasting(const GroupsSample& earlier, GroupsSample& later) {
  for (auto at = later.idle.begin(); at != later.idle.end();) {
    IdleGroup& idle = at->second;
    const auto before = earlier.idle.find(at->first);
    if (before != earlier.idle.end() && !idle.partitions.empty()) {
      const std::set<FreePartition> free(before->second.partitions.begin(), before->second.partitions.end());
      std::erase_if(idle.partitions, [&free](const FreePartition& one) { return !free.contains(one); });
      idle.count = idle.partitions.size();
    }
    at = before == earlier.idle.end() || idle.count == 0 ? later.idle.erase(at) : std::next(at);
  }
}

std::string findingOf(const std::string& group, const IdleGroup& idle) {
  std::vector<std::string> names;
  for (const FreePartition& one : idle.partitions)
    if (names.size() < kMaxPartitionsNamed) names.push_back(oneLine(one.first));
  const std::string named =
      names.empty() ? "" : " (" + joined(names) + (idle.count > names.size() ? ", ...)" : ")");
  return group + " has " + numberOf(idle.count, idle.unit) + " without a worker" + named + ": " + idle.reason;
}

GroupsReport reportOf(const GroupsSample& sample) {
  GroupsReport report{std::to_string(sample.groups) + " with " + numberOf(sample.partitions, "partition") +
                          " and " + numberOf(sample.workers, "worker"),
                      {}};
  if (sample.reserved > 0)
    report.summary += ", " + std::to_string(sample.reserved) + " reserved for a worker's return";
  if (sample.heldBack > 0) report.summary += ", " + numberOf(sample.heldBack, "worker") + " held back";
  if (sample.resting > 0)
    report.summary += ", " + numberOf(sample.resting, "group") + " paused or scaled to zero";
  for (const auto& [name, idle] : sample.idle)
    if (report.findings.size() < kMaxGroupsNamed) report.findings.push_back(findingOf(name, idle));
  if (sample.idle.size() > kMaxGroupsNamed)
    report.findings.push_back("and " + numberOf(sample.idle.size() - kMaxGroupsNamed, "more group") +
                              ": see clusterkit group list");
  for (std::size_t i = 0; i < std::min(sample.failures.size(), kMaxGroupsNamed); ++i)
    report.findings.push_back(sample.failures[i]);
  return report;
}

}  // namespace

WaitForRetry forAHandOver() {
  return [end = std::optional<std::chrono::steady_clock::time_point>()]() mutable {
    const auto now = std::chrono::steady_clock::now();
    if (!end) end = now + kHandOver;
    if (now >= *end) return false;
    std::this_thread::sleep_for(kBetweenLooks);
    return true;
  };
}

std::optional<GroupsReport> checkGroups(Source& client, const WaitForRetry& waitForRetry) {
  const int status = client.get("/v1/groups?limit=1&consistency=local").status;
  if (status == 503) return std::nullopt;  // The node has no cluster.
  const auto takeSample = status == 403 ? sampleFromMetrics : sampleFromMaps;
  GroupsSample sample = takeSample(client);
  const auto mayPass = [](const auto& group) { return group.second.mayPass; };
  while (std::ranges::any_of(sample.idle, mayPass) && waitForRetry()) {
    GroupsSample later = takeSample(client);
    keepLasting(sample, later);
    sample = std::move(later);
  }
  return sample.groups == 0 ? std::nullopt : std::optional(reportOf(sample));
}

Subject groupsOf(GroupsReport report, const ClusterResponse& cluster) {
  Subject subject{"groups", std::move(report.summary), std::move(report.findings)};
  subject.isKnown = !cluster.leader.empty();
  if (subject.isKnown) return subject;
  subject.summary += "; may be out of date";
  subject.findings.emplace(subject.findings.begin(),
                           "no lease is renewed without a leader, so workers stop when their leases expire");
  return subject;
}

}  // namespace clusterkit::diagnosis
