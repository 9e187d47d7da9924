// What a store knows of the cluster, and its own role in each partition.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "clients/cpp/sharding/ownership.hpp"
#include "clients/cpp/sharding/store_result.hpp"

namespace clusterkit {

// StoreView holds the node's newest map, whether the store serves, and the epoch that the store has entered
// in each partition. It calls nothing, and the other parts of a store only read it. Use it on the store's
// loop.
class StoreView {
 public:
  explicit StoreView(MemberId self) : self_(self) {}

  // Replaces the map. The store stays in its epochs until enterEpoch().
  void setMap(OwnershipMap map) { map_ = std::move(map); }
  // Forgets the epochs of all partitions, because they may be those of another cluster.
  void startServing();
  void stopServing() { serves_ = false; }
  // Enters the epoch that the map has for the partition. The store must serve.
  void enterEpoch(PartitionId partition);

  MemberId self() const { return self_; }
  // The reference stays valid, and always shows the newest map.
  const OwnershipMap& map() const { return map_; }
  // A store serves while the cluster knows its start (rule ReportStartBeforeServing).
  bool serves() const { return serves_; }
  // These two need a map with partitions.
  PartitionId partitionOf(const std::string& key) const;
  const PartitionOwnership& at(PartitionId partition) const { return map_.partitions[partition.value]; }

  // Returns whether the store serves, and its cluster has the partition.
  bool knows(PartitionId partition) const { return serves_ && partition.value < entered_.size(); }
  // Returns the epoch that the store has last entered, or 0.
  Epoch epochOf(PartitionId partition) const { return entered_[partition.value].epoch; }
  // Returns the epoch since which the store has been the primary in every map that it has seen, or 0 if it
  // is not the primary.
  Epoch primarySince(PartitionId partition) const { return entered_[partition.value].primarySince; }
  // Returns nothing if the store serves and is the primary, and otherwise the result for the caller.
  std::optional<StoreResult> whyNotPrimary(PartitionId partition) const;
  bool isInSyncWhereOwner() const;

 private:
  struct Entered {
    Epoch epoch, primarySince;
  };

  const MemberId self_;
  OwnershipMap map_;
  bool serves_ = false;
  std::vector<Entered> entered_;  // The index is the partition's number.
};

}  // namespace clusterkit
