// Finds the partitions whose description in the API a command has changed.
#pragma once

#include <memory>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit {

// MapBaseline keeps all that the description of a partition depends on, as it was before a command. It shares
// these parts with the state, and does not refer to the state itself. It is pure.
class MapBaseline {
 public:
  explicit MapBaseline(const ClusterState& state);

  // Adds the partitions that may differ in `state` to its `mapChanges`. The cost follows their number, except
  // that the map is scanned when the availability of a node or a store has changed.
  void recordChanges(ClusterState& state) const;

 private:
  bool affectsAll(const ClusterState& state) const;
  void addByAvailability(const ClusterState& state, std::vector<PartitionId>& changed) const;

  ClusterId cluster_;
  std::uint32_t replicationFactor_;
  bool safe_, tracksStores_;
  std::shared_ptr<const PartitionMap> partitions_;
  PersistentMap<std::shared_ptr<const NodeRecord>> nodes_;
  PersistentMap<StoreRecord> stores_;
  PersistentMap<Handoff> handoffs_;
  PersistentMap<CopiesRecord> copies_;
  PersistentMap<GatheringRecord> gatherings_;
  PersistentMap<PrimaryPin> pins_;
};

}  // namespace clusterkit
