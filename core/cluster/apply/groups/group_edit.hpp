// One command's changes to one group. Only apply uses this header.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

// GroupEdit changes the workers and partitions of a group, and keeps the counts, the versions and the index
// by worker consistent. Workers and partitions change in the state at once, but the group's record is stored
// only by finish(). `step` must outlive this object.
class GroupEdit {
 public:
  GroupEdit(ApplyStep& step, Group group) : step_(step), group_(std::move(group)) {}

  Group& group() { return group_; }
  const WorkerRecord* findWorker(std::string_view id) const {
    return step_.state.findWorker(group_.name, id);
  }
  // These return copies, so the state may change while they are in use.
  std::vector<WorkerRecord> workers() const;
  std::vector<GroupPartition> partitions() const;
  std::vector<GroupPartition> partitionsOf(const WorkerRecord& worker) const;

  void putWorker(const WorkerRecord& worker);
  // Takes all grants from a worker, and calls finish(). Each partition passes to its next worker, becomes
  // free, or is reserved for this worker's id.
  void endWorker(WorkerRecord worker, WorkerEnd reason, bool skipsGrace = false);
  // Evicts a worker, and calls finish() unless it was evicted already. A running worker keeps its partitions
  // until its lease expires.
  void evict(WorkerRecord worker);
  // Evicts all workers without an event for each. All partitions must have been removed first.
  void evictAll();

  // During a split, a change of a parent also applies to its children, and a change of a child is ignored.
  void putPartition(const GroupPartition& partition);
  void addPartition(const std::string& name);
  // Deletes a partition. If it is granted, its holder is told to release it, and it is deleted then.
  void removePartition(GroupPartition partition);
  // Grants a partition, which nobody may hold, with a new epoch.
  void grant(GroupPartition partition, const std::string& worker);
  // Takes a partition from a holder that has stopped working on it. With `reserve`, it waits for the holder's
  // id, unless it was about to move.
  void vacate(GroupPartition partition, bool reserve);

  // Grants a worker what is reserved for it, if it takes partitions. What exceeds its limit becomes free.
  void grantReserved(const WorkerRecord& worker);
  // Tells the holder to release a partition, without naming a successor.
  void revoke(GroupPartition partition);
  // Records a failure of a held partition, revokes it, and calls finish().
  void fail(GroupPartition partition, std::string_view reason, bool crashed);

  // Stores the group, and emits an event for the changes since the last call. A group that is being deleted
  // is erased once it has no workers.
  void finish(GroupChange::Kind kind, const WorkerRecord* worker = nullptr, std::string_view reason = {});

 private:
  void recordChanges();
  void forget(const WorkerRecord& worker);
  void replace(const std::string& name, const GroupPartition* after);
  void count(const GroupPartition& partition, int change);
  void noteGrant(const GroupPartition& before, const GroupPartition& after);

  ApplyStep& step_;
  Group group_;
  GroupChange change_;
  std::vector<GroupItem> changedItems_;
  std::set<std::string> touched_;  // The grants of these workers have changed.
};

// These build the common refusals.
Outcome noGroup(std::string_view group);
Outcome noWorker(std::string_view group, std::string_view worker);
Outcome beingDeleted(std::string_view group);
// Returns why apply would refuse the command, or nullopt if it would not.
std::optional<Outcome> whyNotSet(const ClusterState& state, const SetGroup& command);

}  // namespace clusterkit
