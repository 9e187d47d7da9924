// What the leader must know about the whole partition map, maintained from the map's changes.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <span>
#include <unordered_set>

#include "cluster/model/state.hpp"
#include "placement/placement_strategy.hpp"

namespace clusterkit {

// Ownership counts the copies of each node, and finds the partitions that need a promotion. It walks the map
// at the first call and when the set of serving nodes changes. It is pure, and not thread-safe.
class Ownership {
 public:
  // Updates the counts. Call it for every new state, before findHeadless().
  void count(const ClusterState& state);
  // Updates the partitions whose primary does not serve although an in-sync owner does. The nodes in `heirs`
  // serve, unless they are absent.
  void findHeadless(const ClusterState& state, std::span<const PlacementNode> heirs);

  // A node that owns nothing has no entry.
  const std::map<MemberId, std::uint32_t>& copies() const { return copies_; }
  bool needsPromotion() const { return !headless_.empty(); }

 private:
  void examine(const ClusterState& state, PartitionId partition);

  std::shared_ptr<const PartitionMap> map_;
  std::vector<PartitionId> changed_;  // These changed in the last count().
  std::map<MemberId, std::uint32_t> copies_;
  std::unordered_set<std::uint64_t> serving_;
  bool safe_ = false;  // The handoff mode decides which copies count as in sync.
  std::set<PartitionId> headless_;
};

}  // namespace clusterkit
