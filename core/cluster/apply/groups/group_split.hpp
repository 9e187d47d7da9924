// Multiplies the partitions of a running group. The functions are pure, and only apply uses them.
//
// A key of partition c under the count k * P belongs to partition c mod P under the count P. The second
// partition is the parent, and the first its child. While a parent and its children have one holder, it does
// not matter which count a worker uses. A split keeps them together until every running worker has confirmed
// the new count in a report.
#pragma once

#include <cstdint>
#include <optional>

#include "cluster/apply/groups/group_edit.hpp"

namespace clusterkit {

// Returns whether the command changes the count of `group` by a split.
bool startsSplit(const ClusterState& state, const Group& group, const SetGroup& command);
// Returns the refusal of a count that could let two workers serve one key, or nullopt.
std::optional<Outcome> whyNotResize(const ClusterState& state, const Group& group, const SetGroup& command);
// Gives the children, which have just been added, the grants of their parents, all with a new epoch. The
// group had `countBefore` partitions.
void beginSplit(ApplyStep& step, GroupEdit& edit, std::uint32_t countBefore);
// Forgets the former count, and stops waiting for workers that may use it.
void abandonSplit(GroupEdit& edit);
// Returns whether workers run and all of them have confirmed the count. A group without workers keeps
// splitting, so that workers with the former count can return after an outage.
bool isSplitConfirmed(const ClusterState& state, const Group& group);

// Returns the partition count in the report, or else the count that the report's run used when its lease
// expired. Returns nullopt if neither is known.
std::optional<std::uint32_t> countUsedBy(const ClusterState& state, const Group& group,
                                         const ReportWorker& report);
// Returns whether a worker may report that it uses `count` partitions. A worker that is `running` may still
// report the former count after a split, because an old request can arrive after its confirmation.
bool acceptsCount(const Group& group, std::uint32_t count, bool running);
// Returns whether a joining run might use an outdated partition count. That is possible if it reports no
// count, and a run with such a count has been dropped from Group::expiredRuns.
bool mayUseForgottenCount(const ClusterState& state, const ReportWorker& report);
// These maintain Group::expiredRuns when a worker loses its lease, and when it joins.
void rememberRun(const ClusterState& state, Group& group, const WorkerRecord& worker);
void forgetRun(const ClusterState& state, Group& group, const WorkerRecord& worker);

}  // namespace clusterkit
