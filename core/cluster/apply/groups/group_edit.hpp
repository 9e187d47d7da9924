// One command's change of one group. Keeps counts, versions and the index by worker in step. Internal to apply.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

class GroupEdit {
 public:
  GroupEdit(ApplyStep& step, Group group) : step_(step), group_(std::move(group)) {}

  Group& group() { return group_; }
  const WorkerRecord* findWorker(std::string_view id) const {
    return step_.state.findWorker(group_.name, id);
  }
  // Copies, so that the state may change while they are used.
  std::vector<WorkerRecord> workers() const;
  std::vector<GroupPartition> partitions() const;
  std::vector<GroupPartition> partitionsOf(const WorkerRecord& worker) const;

  void putWorker(const WorkerRecord& worker);
  // It holds nothing any more. Its partitions go on, or wait for its id.
  void endWorker(WorkerRecord worker, WorkerEnd reason);
  // Its partitions stay until its lease is over.
  void evict(WorkerRecord worker);
  // The same without an event for each, after all partitions were removed.
  void evictAll();

  void putPartition(const GroupPartition& partition);
  void addPartition(const std::string& name);
  void removePartition(GroupPartition partition);
  // Nobody holds the partition.
  void grant(GroupPartition partition, const std::string& worker);
  // Its holder has stopped. `reserve`: it waits for the holder's id, unless it was to move.
  void vacate(GroupPartition partition, bool reserve);

  // Stores the group, and tells what was changed since the last call. A group that is being deleted goes with its last
  // worker.
  void finish(GroupChange::Kind kind, const WorkerRecord* worker = nullptr, std::string_view reason = {});

 private:
  void forget(const WorkerRecord& worker);
  void replace(const std::string& name, const GroupPartition* after);
  void count(const GroupPartition& partition, int change);
  void noteGrant(const GroupPartition& before, const GroupPartition& after);

  ApplyStep& step_;
  Group group_;
  GroupChange change_;
  std::set<std::string> touched_;  // workers whose grants have changed
};

Outcome noGroup(std::string_view group);
Outcome noWorker(std::string_view group, std::string_view worker);
Outcome beingDeleted(std::string_view group);
// Why apply would refuse it; none: it would not.
std::optional<Outcome> whyNotSet(const ClusterState& state, const SetGroup& command);

}  // namespace clusterkit
