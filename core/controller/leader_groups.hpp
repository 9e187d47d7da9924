// The leader's part in groups: it renews leases, ends what has expired, and proposes what the planner decides.
// It exists for one term in office, from when everything of earlier terms is applied. Everything [loop].
#pragma once

#include "cluster/replication/coordinator.hpp"
#include "controller/leader_gate.hpp"
#include "controller/leases/expiry_proposer.hpp"
#include "groups/group_planner.hpp"
#include "groups/worker_leases.hpp"

namespace clusterkit {

class LeaderGroups final : private ExpirySource {
 public:
  LeaderGroups(EventLoop& loop, Log& log, Coordinator& coordinator);
  LeaderGroups(const LeaderGroups&) = delete;
  LeaderGroups& operator=(const LeaderGroups&) = delete;

  void onState(const ClusterState& state, ClusterObserver::Events events);
  LocalRefusal renew(const RenewWorkerDuty& duty, MonotonicTime deadline, DutyAnswer& answer);
  void tellLoads(const GroupLoadsDuty& duty, DutyAnswer answer);

 private:
  void report(const RenewWorkerDuty& duty, MonotonicTime deadline, DutyAnswer answer);
  void confirm(const ReportWorker& report, MonotonicTime deadline, DutyAnswer answer);
  Result<DutyResult> resultOfRenewal(const ReportWorker& run, bool renewed) const;
  MonotonicTime nextExpiry() const override { return leases_.nextExpiry(); }
  MonotonicTime nextOtherWork() const override { return planner_.nextWake(); }
  void proposeDue(std::size_t maxEnds) override;
  void end(const EndWorker& command);
  void propose(GroupPlanner::Decision decision);
  void tell(const GroupPlanner::Decision& decision);

  EventLoop& loop_;
  Log& log_;
  Coordinator& coordinator_;
  WorkerLeases leases_;
  GroupPlanner planner_;
  std::string lastRefusal_;  // logged once, although the planner tries again and again
  ExpiryProposer proposer_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
