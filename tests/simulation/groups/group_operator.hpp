// Simulates a group's operators, who use any node. They drain and evict workers, pin partitions, remove tasks
// and delete the group. They often reverse a request shortly afterwards.
#pragma once

#include "simulation/groups/worker_process.hpp"

namespace clusterkit::sim {

class GroupOperator {
 public:
  explicit GroupOperator(const WorkerParts& parts) : parts_(parts), dice_(parts.dice) {}
  GroupOperator(const GroupOperator&) = delete;
  GroupOperator& operator=(const GroupOperator&) = delete;

  // Starts the operator. After WorkerFleet::calmDown(), it only restores the planned group, without pins and
  // drains.
  void begin() { turn(); }
  void halt() { halted_ = true; }

 private:
  void turn();
  void order(GroupOrder kind, const ClusterState& state);
  void tidy(const ClusterState& state);
  void propose(CommandBody body);
  void proposeSoon(CommandBody body);

  const WorkerParts& parts_;
  Dice& dice_;
  bool halted_ = false;
};

}  // namespace clusterkit::sim
