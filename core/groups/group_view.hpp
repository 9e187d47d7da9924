// One group of a state as a ShareProblem, and what has changed in the problem as assignments. Valid while the state is.
#pragma once

#include <string>
#include <vector>

#include "cluster/groups/group_commands.hpp"
#include "cluster/groups/group_state.hpp"
#include "groups/load_meter.hpp"
#include "groups/load_pace.hpp"
#include "groups/share_problem.hpp"

namespace clusterkit {

// It leaves out workers that get no partitions, and partitions that are removed or wait for their worker's return.
class GroupView {
 public:
  GroupView(const GroupState& state, const Group& group);

  ShareProblem& problem() { return problem_; }
  const std::string& nameOf(std::size_t partition) const { return partitions_[partition]->name; }
  // A partition without a load counts as an average one.
  void weigh(const LoadMeter& loads);
  void rest(const LoadPace& pace);

  // Of partitions that had no worker in the problem, and of all others.
  std::vector<PartitionAssignment> grants() const { return changes(true); }
  std::vector<PartitionAssignment> moves() const { return changes(false); }

 private:
  std::vector<PartitionAssignment> changes(bool ofFree) const;

  ShareProblem problem_;
  std::vector<const WorkerRecord*> workers_;
  std::vector<const GroupPartition*> partitions_;
  std::vector<std::size_t> before_;  // the worker of each partition
};

}  // namespace clusterkit
