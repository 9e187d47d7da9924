// Tells a store's present data from data that it ran on earlier, as when a volume is sometimes not mounted.
// Each volume has a history file of its own, so the store says that it is complete on either. Only apply uses
// this header.
//
// When a store loses a partition's data, the cluster records the partition's epoch (StoreRecord::lostEpochs).
// The store writes a newer mark before it is in sync again, so data without such a mark is outdated (rule
// FormerDataIsOutdated).
#pragma once

#include <map>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit {

// StoreVolumes is a working copy of the lost epochs during one start. The arguments of the constructor must
// outlive it, and `state` must not show the start yet.
class StoreVolumes {
 public:
  StoreVolumes(const ClusterState& state, const StartStore& start);

  // Returns whether the store lacks writes of the partition, although it says that it is complete. `mark` may
  // be null. Call it before `copies` is changed.
  bool isOutdated(PartitionId partition, const PartitionMark* mark, const PartitionCopies& copies) const;
  // Records that the store has started without the partition's data. Call it before `copies` is changed.
  void lost(PartitionId partition, const PartitionCopies& copies);
  // Records that the store has the data again that the partition has waited for.
  void regained(PartitionId partition);
  // Records that the store has no use for its data of any partition but those in the sorted list, because
  // another volume may still have such data. Call it last. Returns the number of partitions that it visits.
  std::size_t dropsAllBut(const std::vector<PartitionId>& kept);

  std::vector<LostEpoch> lostEpochs() const;

 private:
  bool isRecorded() const;

  const ClusterState& state_;
  const StartStore& start_;
  const bool isFirst_;
  std::map<PartitionId, LostEpoch> epochs_;
  bool hasLostData_ = false;  // It did so before this start.
};

}  // namespace clusterkit
