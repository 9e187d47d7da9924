// Converts between a group of the replicated state and a ShareProblem.
#pragma once

#include <string>
#include <vector>

#include "cluster/groups/group_commands.hpp"
#include "cluster/groups/group_state.hpp"
#include "groups/load_meter.hpp"
#include "groups/load_pace.hpp"
#include "groups/share_problem.hpp"

namespace clusterkit {

// GroupView presents one group as a ShareProblem, and turns the changes that an algorithm makes there into
// assignments. It leaves out workers that take no partitions, and partitions that are removed or wait for
// their worker's return. During a split, a parent also stands for its children.
//
// It points into the state, which must outlive it and stay unchanged. It is not thread-safe.
class GroupView {
 public:
  GroupView(const GroupState& state, const Group& group);

  ShareProblem& problem() { return problem_; }
  const std::string& nameOf(std::size_t partition) const { return partitions_[partition]->name; }
  // Sets the load of each partition, relative to the mean. A partition without a reported load counts as
  // average. Does nothing if the mean is 0.
  void weigh(const LoadMeter& loads);
  // Marks the partitions that must not be moved by load: those being released, and those moved recently.
  void rest(const LoadPace& pace);

  // Returns the new assignments of partitions that had no worker in the problem.
  std::vector<PartitionAssignment> grants() const { return changes(true); }
  // Returns the new assignments of partitions that had another worker.
  std::vector<PartitionAssignment> moves() const { return changes(false); }

 private:
  std::vector<PartitionAssignment> changes(bool ofFree) const;

  const Group& group_;
  ShareProblem problem_;
  std::vector<const WorkerRecord*> workers_;
  std::vector<const GroupPartition*> partitions_;
  // This has the worker of each partition as in the state, or kNoWorker.
  std::vector<std::size_t> before_;
};

}  // namespace clusterkit
