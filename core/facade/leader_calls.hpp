// One function for each kind of leader request. Any thread may call them, and none blocks. `cluster` must
// outlive the callbacks.
#pragma once

#include <optional>
#include <string>

#include "cluster/replication/join_claims.hpp"
#include "facade/cluster.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit::facade {

// JoinRequest is a node's request to become a member. `node.member` is 0 for a client of the original
// library, which has no member id.
struct JoinRequest {
  NodeSpec node;
  JoinClaims claims;
  std::string by = {};  // See WriteOptions::by.
};

struct JoinAccepted {
  NodeId node;
  ClusterId cluster;
  std::uint32_t nodeCount = 0;  // The count includes the new node.
  LogIndex index;               // This is the index of the command that added the node.
};

// Works like Proposer::propose(), for a command that acquires locks. The outcome is LockDelayed while a lock
// delay keeps one of the locks from being acquired.
void acquireLocks(const Cluster& cluster, CommandBody body, WriteOptions options, Callback<Outcome> done);
// LockTurn is the response to a request that takes its turn for a lock.
struct LockTurn {
  Outcome outcome;
  // If this is set, the request waits at the leader of this term, and `outcome` says who is in its way. Only
  // the state shows that the leader has granted the lock. A repetition without a wait gets the final outcome.
  Term queuedIn;
};
// Works like acquireLocks(), but behind the sessions that already wait. See AcquireLockDuty for `waiter` and
// `wait`.
void acquireInTurn(const Cluster& cluster, AcquireLock lock, std::uint64_t waiter, Duration wait,
                   WriteOptions options, Callback<LockTurn> done);
// Tells the leader not to grant the lock to this request. Without a leader that responds, its wait just runs
// out.
void abandonLock(const Cluster& cluster, AbandonLockDuty duty, MonotonicTime deadline);
// Restarts the TTL of a session. `done` is called once this node's state has the session. Fails with NotFound
// if the session has ended.
void renewSession(const Cluster& cluster, std::string session, MonotonicTime deadline,
                  Callback<LogIndex> done);

// Renews a worker's lease, and first commits its join or report if that changes anything. The grants in any
// state from Outcome::index on are valid for the worker.
void renewWorker(const Cluster& cluster, RenewWorkerDuty duty, MonotonicTime deadline,
                 Callback<Outcome> done);
// Fetches the smoothed load of each partition of the group that has a load.
void groupLoads(const Cluster& cluster, std::string group, MonotonicTime deadline,
                Callback<std::vector<PartitionLoad>> done);

// Adds a node to the cluster. When `done` gets a value, the leader has checked and committed the join, and
// this node has applied it.
void join(const Cluster& cluster, JoinRequest request, MonotonicTime deadline, Callback<JoinAccepted> done);
// Removes a node from the consensus and from the state. The request is refused if that would lose the quorum
// or, without `consent`, the last live copy of a partition.
void removeNode(const Cluster& cluster, NodeId node, RemoveNode::Consent consent, WriteOptions options,
                Callback<Outcome> done);
// Transfers leadership to the node `to`, or to the best candidate if `to` is unset. `done` gets the new
// leader.
void transferLeadership(const Cluster& cluster, std::optional<NodeId> to, WriteOptions options,
                        Callback<MemberId> done);
// Asks whether a node may stop now. If no leader responds, the verdict is a refusal. The request fails only
// if there is no such node.
void checkStop(const Cluster& cluster, NodeId node, MonotonicTime deadline, Callback<StopVerdict> done);
// Raises the feature level to that of the newest members. The request is refused while any member is older.
void finishUpgrade(const Cluster& cluster, WriteOptions options, Callback<Outcome> done);
// Computes the moves that a rebalance would make now, and changes nothing. The plan is empty if the cluster
// is balanced.
void previewRebalance(const Cluster& cluster, MonotonicTime deadline, Callback<DutyResult> done);
// Returns the plan in a result of previewRebalance(). If `result.encoded` is set, this takes too long for a
// loop. Throws std::runtime_error if the encoding is invalid.
RebalancePlan planIn(DutyResult result);
// Plans and commits a manual rebalance. Outcome::index identifies the plan. The request is refused if there
// is nothing to move.
void startRebalance(const Cluster& cluster, WriteOptions options, Callback<Outcome> done);

}  // namespace clusterkit::facade
