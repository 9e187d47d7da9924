// Finds the partitions whose description in the API a command has changed.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "cluster/model/state.hpp"

namespace clusterkit {

// MapBaseline keeps all that the description of a partition depends on, as it was before a command. It shares
// these parts with the state, and does not refer to the state itself. It is pure.
class MapBaseline {
 public:
  explicit MapBaseline(const ClusterState& state);

  // Returns the partitions that may differ in `state`, in ascending order, or nothing if all may. The cost is
  // proportional to their number.
  std::optional<std::vector<PartitionId>> changesIn(const ClusterState& state) const;
  // Returns the health of `state`, given the health before the command and the result of changesIn().
  ClusterHealth healthOf(const ClusterState& state, const ClusterHealth& before,
                         std::span<const PartitionId> changed) const;

 private:
  bool affectsAll(const ClusterState& state) const;
  void addByAvailability(const ClusterState& state, std::vector<PartitionId>& changed) const;

  ClusterId cluster_;
  std::uint32_t replicationFactor_, healthyCopies_;
  bool safe_, tracksApplications_;
  std::shared_ptr<const PartitionMap> partitions_;
  PersistentMap<std::shared_ptr<const NodeRecord>> nodes_;
  PersistentMap<StoreRecord> stores_;
  PersistentMap<Handoff> handoffs_;
  PersistentMap<CopiesRecord> copies_;
  PersistentMap<GatheringRecord> gatherings_;
  PersistentMap<PrimaryPin> pins_;
};

// Adds the result of MapBaseline::changesIn() to the state's `mapChanges`.
void recordMapChanges(ClusterState& state, std::optional<std::vector<PartitionId>> changed);

}  // namespace clusterkit
