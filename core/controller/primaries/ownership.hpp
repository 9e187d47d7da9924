// What the leader must know about the whole partition map, maintained from the map's changes.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <span>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "cluster/model/state.hpp"
#include "placement/placement_strategy.hpp"

namespace clusterkit {

// A node whose count is 0 has no entry.
using CopyCounts = std::map<MemberId, std::uint32_t>;

// Ownership counts the copies of each node, and finds those that are not in sync and the partitions that need
// a promotion. One log entry can change every partition, so it examines them in batches. It is pure, and not
// thread-safe.
class Ownership {
 public:
  // Examining this many partitions takes a few milliseconds.
  static constexpr std::size_t kBatchSize = 4096;

  // Updates copies(). Call it for every new state, before examine().
  void count(const ClusterState& state);
  // Examines the next batch of changed partitions. `candidates` lists the nodes that may be primaries; those
  // with NodeStanding::Absent are ignored.
  void examine(const ClusterState& state, std::span<const PlacementNode> candidates);
  // Until this returns true, lacking() and needsPromotion() partly describe earlier states.
  bool isCurrent() const { return queue_.empty(); }

  const CopyCounts& copies() const { return copies_; }
  // Counts the copies that are not in sync, although their partition has an in-sync copy to catch up from.
  const CopyCounts& lacking() const { return lacking_; }
  // Returns true if the primary of some partition is not a candidate, but an in-sync owner is.
  bool needsPromotion() const { return !headless_.empty(); }

 private:
  void enqueue(PartitionId partition);
  bool isHeadless(const ClusterState& state, PartitionId partition) const;
  void countLacking(const ClusterState& state, PartitionId partition);

  std::shared_ptr<const PartitionMap> map_;
  CopyCounts copies_, lacking_;
  std::deque<PartitionId> queue_;
  std::vector<bool> isQueued_;
  std::unordered_set<MemberId> serving_;
  bool safe_ = false;  // The handoff mode decides which copies count as in sync.
  // The keys of these two are partition numbers.
  std::unordered_set<std::uint32_t> headless_;
  std::unordered_map<std::uint32_t, Owners> lackingOwners_;
};

}  // namespace clusterkit
