#include "api/groups/group_metrics.hpp"

#include <functional>

namespace clusterkit::http {

std::vector<MetricFamily> groupMetrics(const GroupState& state) {
  std::vector<MetricFamily> all{{"clusterkit_groups",
                                 "Worker groups.",
                                 MetricFamily::Type::Gauge,
                                 {{{}, static_cast<double>(state.groups.size()), 0, {}}}}};
  if (state.groups.empty()) return all;
  const auto add = [&](const char* name, const char* help, auto value) {
    all.push_back({name, help, MetricFamily::Type::Gauge, {}});
    for (const auto& group : state.groups)
      all.back().samples.push_back(
          {{{"group", group.key}}, static_cast<double>(std::invoke(value, group.value)), 0, {}});
  };
  add("clusterkit_group_partitions", "Partitions or tasks of a group.", &Group::partitions);
  add("clusterkit_group_workers", "Workers of a group, including those within their grace period.",
      &Group::workers);
  add("clusterkit_group_partitions_without_worker", "Unassigned partitions of a group.",
      &Group::withoutWorker);
  add("clusterkit_group_partitions_reserved",
      "Unassigned partitions that are reserved for their worker's return.", &Group::reserved);
  add("clusterkit_group_partitions_releasing", "Partitions of a group whose holder is told to release them.",
      &Group::releasing);
  add("clusterkit_group_partitions_failing", "Partitions of a group that have failed and not yet recovered.",
      &Group::failing);
  add("clusterkit_group_workers_held_back", "Workers of a group that get no further partitions for now.",
      &Group::heldBack);
  add("clusterkit_group_idle", "1 if a group is paused, or has no workers and allows that.",
      &Group::isIdleOnPurpose);
  return all;
}

}  // namespace clusterkit::http
