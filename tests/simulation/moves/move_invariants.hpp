// Checks the guarantees of data hooks. tests/simulation/README.md states the invariants.
#pragma once

#include "simulation/moves/store_program.hpp"

namespace clusterkit::sim {

// MoveInvariants knows every confirmed write. A role is checked whenever a program may have gained it, a
// write is confirmed or data is dropped. The checks therefore stand for all reads that any client could make.
class MoveInvariants {
 public:
  // `world` must outlive this object.
  explicit MoveInvariants(MoveWorld& world);

  // While faults overlap, reads may miss writes and writes may circulate. A store in memory may then lose its
  // data for good, so the writes of that time are forgotten afterward.
  void beginOverlap() { overlaps_ = true; }
  void endOverlap();
  // Says whether nothing fails that could justify a failover.
  void expectNoFailover(bool expects) { expectsNoFailover_ = expects; }

  // Call it once for every state that is newer than all before.
  void onState(const ClusterState& state, ClusterObserver::Events events);
  void started(const Machine& machine);
  std::size_t nextWrite(PartitionId partition) { return partitions_[partition.value].begun++; }
  void confirmed(const Machine& primary, PartitionId partition, std::size_t write);
  void checkRoles(const Machine& machine);
  void checkDrop(const Machine& machine, PartitionId partition);
  // Counts a hop. Returns false if the write has circulated for so long that it should be discarded.
  bool mayRelay(RelayedWrite& write);
  // Call it when the cluster is at rest.
  void checkOwners(const ClusterState& state);

  std::size_t confirmations(PartitionId partition) const {
    return partitions_[partition.value].confirmations;
  }
  std::size_t confirmations() const;

 private:
  // A node must have these writes once it is a replica in a map of this index or a later one.
  struct Debt {
    LogIndex since;
    WriteSet writes;
  };
  struct Partition {
    std::size_t begun = 0, confirmations = 0;
    WriteSet confirmed;
    Owners listed, unlisted;
    std::map<MemberId, std::vector<Debt>> debts;  // They are sorted by index.
  };

  void checkRole(const Machine& machine, PartitionId partition);
  void checkOtherPrimaries(const Machine& machine, PartitionId partition);
  void require(std::string_view invariant, const Machine& machine, PartitionId partition,
               const WriteSet& writes);
  void checkSnapshot(const ClusterState& state);

  MoveWorld& world_;
  std::vector<Partition> partitions_;
  bool overlaps_ = false, expectsNoFailover_ = false;
  std::size_t trackedStates_ = 0;
};

}  // namespace clusterkit::sim
