// The leader's part in groups.
#pragma once

#include "cluster/replication/coordinator.hpp"
#include "controller/leader_gate.hpp"
#include "controller/leases/expiry_proposer.hpp"
#include "groups/group_planner.hpp"
#include "groups/worker_leases.hpp"

namespace clusterkit {

// LeaderGroups renews the leases of workers, ends those that have expired, and proposes what GroupPlanner
// decides.
//
// It exists for one term, and must be created after all entries of earlier terms have been applied. It runs
// on the node loop. All arguments of the constructor must outlive it.
class LeaderGroups final : private ExpirySource {
 public:
  LeaderGroups(EventLoop& loop, Log& log, Coordinator& coordinator);
  LeaderGroups(const LeaderGroups&) = delete;
  LeaderGroups& operator=(const LeaderGroups&) = delete;

  // Updates leases and plans. Call it after every applied batch of entries.
  void onState(const ClusterState& state, ClusterObserver::Events events);
  // Commits the worker's report if it changes anything, and renews the lease. It responds through `respond`
  // once a majority has confirmed this node's leadership. The response fails with NotLeader if that was not
  // confirmed, and with Unavailable if the lease has expired but its end is not committed yet.
  //
  // Returns a refusal instead, and leaves `respond` alone, if the state rejects the report or the run has
  // just left.
  LocalRefusal renew(const RenewWorkerDuty& duty, MonotonicTime deadline, DutyAnswer& respond);
  // Responds in a later task with the known loads of the group's partitions. An unknown group has none.
  void respondWithLoads(const GroupLoadsDuty& duty, DutyAnswer respond);

 private:
  void report(const RenewWorkerDuty& duty, MonotonicTime deadline, DutyAnswer respond);
  void confirm(const ReportWorker& report, MonotonicTime deadline, DutyAnswer respond);
  Result<DutyResult> resultOfRenewal(const ReportWorker& run, bool renewed) const;
  MonotonicTime nextExpiry() const override { return leases_.nextExpiry(); }
  MonotonicTime nextOtherWork() const override;
  void proposeDue(std::size_t maxEnds) override;
  void end(const EndWorker& command);
  void propose(GroupPlanner::Decision decision);
  void logDecision(const GroupPlanner::Decision& decision);

  EventLoop& loop_;
  Log& log_;
  Coordinator& coordinator_;
  const MonotonicTime since_ = loop_.now();  // This node has led since this time.
  WorkerLeases leases_;
  GroupPlanner planner_;
  // This is why the planner's last command failed. The planner keeps retrying, so a repeated reason is not
  // logged.
  std::string lastRefusal_;
  ExpiryProposer proposer_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
