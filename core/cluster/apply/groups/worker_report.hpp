// Predicts the effect of a worker's report. The leader checks it before it proposes one, because most reports
// only renew a lease.
#pragma once

#include <optional>

#include "cluster/groups/group_commands.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// Returns why apply would refuse the report, or nullopt if it would not.
std::optional<Outcome> whyNotReport(const ClusterState& state, const ReportWorker& report);
// Returns the worker if it has the report's run, and therefore a lease. Otherwise returns null.
const WorkerRecord* findRun(const ClusterState& state, const ReportWorker& report);
// Returns whether the report joins a worker, changes one, or releases or fails a grant.
bool isNews(const ClusterState& state, const ReportWorker& report);
// Returns the report with only those failures and releases that take effect and fit into one command. The
// worker sends the rest again.
ReportWorker forTheLog(const ClusterState& state, ReportWorker report);
// Returns the refusal that tells an evicted worker to stop its work.
Outcome evictedWorker(const ClusterState& state, const WorkerRecord& worker);

}  // namespace clusterkit
