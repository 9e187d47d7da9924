// The partitions whose data is on a store's own disk.
//
// A mark is a record that the store writes beside a partition's data: the cluster ID, the epoch, and whether
// the data is still there or was dropped. The store reports its marks at its start, and the cluster makes it
// an owner of any data that it still needs.
#pragma once

#include <vector>

#include "clients/cpp/sharding/store_marks.hpp"
#include "clients/cpp/sharding/store_view.hpp"

namespace clusterkit {

// LocalPartitions tracks of which partitions the store may have data, and whether that data is in sync. It
// is the only place that drops data. The application's exceptions do not leave it. Use it on the store's
// loop, and only while the store serves.
class LocalPartitions {
 public:
  // All references must outlive this object.
  LocalPartitions(const StoreView& view, StoreData& data, StoreMarks& marks)
      : view_(view), data_(data), marks_(marks) {}

  // Starts over from the marks. Call it when the store begins to serve.
  void reset();
  // Call this when the store has entered an epoch of the partition.
  void onEpoch(PartitionId partition);
  // Drops a partition that the store no longer needs, or renews the mark of one for which it is in sync. It
  // waits for the application's disk.
  void dropOrMark(PartitionId partition);

  bool mayHaveData(PartitionId partition) const { return partitions_[partition.value].mayHaveData; }
  bool isWhole(PartitionId partition) const { return partitions_[partition.value].isWhole; }
  // The generation changes when the store ceases to be in sync, when it drops the partition, and at reset().
  // A copy from this store counts only if the generation has stayed the same.
  std::uint64_t generationOf(PartitionId partition) const { return partitions_[partition.value].generation; }
  // Returns true if no owner is in sync, and this store has data without being an owner. It must then report
  // its marks again (protocol.md, "Start with marks").
  bool hasDataToOffer(PartitionId partition) const;

 private:
  struct Local {
    bool isWhole = false, mayHaveData = true;
    std::uint64_t generation = 0;
  };

  bool mayDrop(PartitionId partition) const;
  void drop(PartitionId partition);

  const StoreView& view_;
  StoreData& data_;
  StoreMarks& marks_;
  std::vector<Local> partitions_;  // The index is the partition's number.
  std::uint64_t lastGeneration_ = 0;
};

}  // namespace clusterkit
