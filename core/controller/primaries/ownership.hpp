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
  // Returns true if successorAmong() finds a new primary for some partition.
  bool needsPromotion() const { return !headless_.empty(); }
  // Returns the first of `owners` that should replace the partition's primary now, or no member if the
  // primary stays. A primary that is not a candidate yields to any in-sync candidate, preferably to one with
  // the followed service. A primary that only lacks the service yields to none but those, unless it is
  // pinned.
  MemberId successorAmong(const ClusterState& state, PartitionId partition,
                          std::span<const MemberId> owners) const;

 private:
  enum class Role : std::uint8_t {
    None,          // The node cannot be a primary.
    LacksService,  // It lacks the followed service.
    Candidate,
    HeldBack,   // It would be preferred, but has failed too often.
    Preferred,  // It is available and has the followed service, which another candidate lacks.
  };
  using Roles = std::unordered_map<MemberId, Role>;

  static Roles rolesOf(std::span<const PlacementNode> candidates);
  static Role roleIn(const Roles& roles, MemberId member);
  void enqueue(PartitionId partition);
  void countLacking(const ClusterState& state, PartitionId partition);

  std::shared_ptr<const PartitionMap> map_;
  CopyCounts copies_, lacking_;
  std::deque<PartitionId> queue_;
  std::vector<bool> isQueued_;
  Roles roles_;
  // These are from the last count(). They affect promotions, but change without the map.
  PersistentMap<CopiesRecord> records_;
  PersistentMap<PrimaryPin> pins_;
  PersistentMap<OwnerChange> unproven_;
  bool safe_ = false;  // The handoff mode decides which copies count as in sync.
  // The keys of these two are partition numbers.
  std::unordered_set<std::uint32_t> headless_;
  std::unordered_map<std::uint32_t, Owners> lackingOwners_;
};

}  // namespace clusterkit
