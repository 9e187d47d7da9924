#include "api/groups/group_metrics.hpp"

#include <functional>

namespace clusterkit::http {

std::vector<MetricFamily> groupMetrics(const GroupState& state) {
  std::vector<MetricFamily> all{{"clusterkit_groups",
                                 "Groups of workers.",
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
  add("clusterkit_group_workers", "Workers of a group, also those within their grace time.", &Group::workers);
  add("clusterkit_group_partitions_without_worker", "Partitions of a group that nobody holds.",
      &Group::withoutWorker);
  add("clusterkit_group_partitions_reserved", "Of them, those that wait for their worker's return.",
      &Group::reserved);
  add("clusterkit_group_partitions_releasing", "Partitions of a group whose holder is told to release them.",
      &Group::releasing);
  return all;
}

}  // namespace clusterkit::http
