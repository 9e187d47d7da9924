// Leader requests in the terms of their callers. `cluster` outlives the callbacks. [any]
#pragma once

#include <optional>
#include <string>

#include "cluster/replication/join_claims.hpp"
#include "facade/cluster.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit::facade {

// A node asks to become a member. `node.member` 0: a client of the original library, which has none.
struct JoinRequest {
  NodeSpec node;
  JoinClaims claims;
  std::string by = {};  // see WriteOptions
};

struct JoinAccepted {
  NodeId node;
  ClusterId cluster;
  std::uint32_t nodeCount = 0;  // with the new one
  LogIndex index;               // of the command that added it
};

// As Proposer::propose(), for a command that takes locks. While nobody gets one of them yet, the outcome is LockDelayed.
void acquireLocks(const Cluster& cluster, CommandBody body, WriteOptions options, Callback<Outcome> done);
// It has its whole time again. NotFound: it has ended. The callback comes when this node knows the session.
void renewSession(const Cluster& cluster, std::string session, MonotonicTime deadline,
                  Callback<LogIndex> done);

// Joins or reports if need be, and renews the lease. Outcome.index: the grants of a state from there on are the worker's.
void renewWorker(const Cluster& cluster, RenewWorkerDuty duty, MonotonicTime deadline,
                 Callback<Outcome> done);
// Smoothed, of the partitions that have one.
void groupLoads(const Cluster& cluster, std::string group, MonotonicTime deadline,
                Callback<std::vector<PartitionLoad>> done);

// Checked, committed and known to this node when the callback comes.
void join(const Cluster& cluster, JoinRequest request, MonotonicTime deadline, Callback<JoinAccepted> done);
// Out of consensus and out of the state; Refused below quorum, or for the last live copy without `consent`.
void removeNode(const Cluster& cluster, NodeId node, RemoveNode::Consent consent, WriteOptions options,
                Callback<Outcome> done);
// To this node, or to the best one when absent. Answers with the new leader.
void transferLeadership(const Cluster& cluster, std::optional<NodeId> to, WriteOptions options,
                        Callback<MemberId> done);
// The cluster uses what its newest members know; refused while others are older.
void finishUpgrade(const Cluster& cluster, WriteOptions options, Callback<Outcome> done);
// What a rebalance would do now; empty when all is as it should be. Nothing is changed.
void previewRebalance(const Cluster& cluster, MonotonicTime deadline, Callback<RebalancePlan> done);
// Plans and commits one by hand. Outcome.index names the plan; Refused when there is nothing to move.
void startRebalance(const Cluster& cluster, WriteOptions options, Callback<Outcome> done);

}  // namespace clusterkit::facade
