// Converts between a group of the replicated state and a ShareProblem.
#pragma once

#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "cluster/groups/group_commands.hpp"
#include "cluster/groups/group_state.hpp"
#include "groups/load_meter.hpp"
#include "groups/load_pace.hpp"
#include "groups/partition_retries.hpp"
#include "groups/share_problem.hpp"

namespace clusterkit {

// GroupView presents one group as a ShareProblem, and turns the changes that an algorithm makes there into
// assignments. It leaves out workers that take no partitions, and partitions that are removed, are troubled,
// or wait for their worker's return. During a split, a parent also stands for its children.
//
// It points into the state, which must outlive it and stay unchanged. It is not thread-safe.
class GroupView {
 public:
  GroupView(const GroupState& state, const Group& group, const WorkerHealth& health,
            const PartitionRetries& retries, MonotonicTime now);

  ShareProblem& problem() { return problem_; }
  const ShareProblem& problem() const { return problem_; }
  const std::string& idOf(std::size_t worker) const { return workers_[worker]->id; }
  // Returns kNoWorker for an id that takes no partitions.
  std::size_t numberOf(const std::string& id) const;
  const std::vector<const GroupPartition*>& troubled() const { return troubled_; }
  const std::string& nameOf(std::size_t partition) const { return partitions_[partition]->name; }
  // Sets the load of each partition, relative to the mean. A partition without a reported load counts as
  // average. Does nothing if the mean is 0.
  void weigh(const LoadMeter& loads);
  // Marks the partitions that must not be moved by load: those being released, and those moved recently.
  void rest(const LoadPace& pace);

  // Returns the new assignments of partitions that had no worker in the problem.
  std::vector<PartitionAssignment> grants() const { return changes(Change::Grant); }
  // Returns the new assignments of partitions that had another worker, except the required ones.
  std::vector<PartitionAssignment> moves() const { return changes(Change::Move); }
  // Returns the moves and releases that pins and limits require.
  std::vector<PartitionAssignment> requiredMoves() const { return changes(Change::Required); }
  // Drops the assignments for which a worker has no capacity until it has released something.
  void keepWithinLimits(std::vector<PartitionAssignment>& assignments) const;

 private:
  enum class Change : std::uint8_t { Grant, Move, Required };

  void add(const GroupPartition& one, bool isTroubled, bool waits);
  std::vector<PartitionAssignment> changes(Change kind) const;

  const Group& group_;
  ShareProblem problem_;
  std::vector<const WorkerRecord*> workers_;
  std::vector<const GroupPartition*> partitions_, troubled_;
  std::unordered_map<std::string_view, std::size_t> numbers_;
  // For each worker, this counts the partitions that it holds or is about to get, even those it is releasing.
  std::vector<std::size_t> occupied_;
  // This has the worker of each partition as in the state, or kNoWorker.
  std::vector<std::size_t> before_;
  std::vector<bool> required_;
};

}  // namespace clusterkit
