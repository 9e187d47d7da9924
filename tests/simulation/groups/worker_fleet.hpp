// Simulates a group with its workers, their faults and its operator, in runs with the real leader duties.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "simulation/groups/group_operator.hpp"

namespace clusterkit::sim {

class WorkerFleet {
 public:
  WorkerFleet(Cluster& cluster, GroupPlan plan);
  ~WorkerFleet();
  WorkerFleet(const WorkerFleet&) = delete;
  WorkerFleet& operator=(const WorkerFleet&) = delete;

  void begin();
  // Stops injecting faults into the workers. At least one worker stays.
  void calmDown();
  // Runs a healed cluster until every partition is being worked on and the shares are even, and sometimes
  // again after one more fault, or under a lasting one. Then all processes end.
  void finish();

  const Holders& holders() const { return holders_; }

 private:
  void turn();
  void harm(WorkerFault fault, WorkerProcess& process);
  void start(std::uint64_t id);
  void partWithLeader(WorkerProcess& process);
  std::vector<WorkerProcess*> staying();
  void expectRest();
  void endureLastingFault();
  void prolongLastingFault(std::uint64_t tick);
  std::optional<Violation> whatIsLeft();

  Cluster& cluster_;
  const GroupPlan plan_;
  Dice dice_;
  WorkerRoute route_;
  Holders holders_;
  WorkerParts parts_;
  GroupOperator operator_;
  std::deque<WorkerProcess> processes_;  // all that ever ran
  MonotonicTime partedUntil_{};
};

}  // namespace clusterkit::sim
