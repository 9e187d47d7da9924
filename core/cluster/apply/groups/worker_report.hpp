// What a worker's report would do. The leader asks before it proposes one: most reports only renew a lease.
#pragma once

#include <optional>

#include "cluster/groups/group_commands.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// Why apply would refuse it; none: it would not.
std::optional<Outcome> whyNotReport(const ClusterState& state, const ReportWorker& report);
// Null unless the worker has this run, and so a lease.
const WorkerRecord* findRun(const ClusterState& state, const ReportWorker& report);
// Whether it joins, changes its worker or releases a grant.
bool isNews(const ClusterState& state, const ReportWorker& report);
// Only with releases that count, and that fit one command. The worker repeats the rest.
ReportWorker forTheLog(const ClusterState& state, ReportWorker report);
// The worker is told to stop its work.
Outcome evictedWorker(const ClusterState& state, const WorkerRecord& worker);

}  // namespace clusterkit
