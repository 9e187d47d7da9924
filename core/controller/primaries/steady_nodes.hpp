// How long each node has been fit to be a primary.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>

#include "cluster/model/state.hpp"
#include "clusterkit/types.hpp"
#include "controller/primaries/ownership.hpp"
#include "placement/placement_strategy.hpp"

namespace clusterkit {

// A node is steady while it is active and available to placement, keeps its incarnation, and has all its
// copies in sync. SteadyNodes tracks this in the leader's memory, so a new leader starts counting again. It
// is pure: the caller passes the time. It is not thread-safe.
class SteadyNodes {
 public:
  // Updates the steady nodes. Call it for every new state, with the nodes as placement sees them.
  // `lacking` is Ownership::lacking().
  void observe(const ClusterState& state, std::span<const PlacementNode> nodes, const CopyCounts& lacking,
               MonotonicTime now);
  // Returns since when the node has been steady without interruption, or nothing if it is not steady now.
  std::optional<MonotonicTime> since(MemberId member) const;

 private:
  struct Spell {
    std::uint64_t incarnation = 0;
    MonotonicTime since;
  };

  void followCopies(const ClusterState& state);

  std::map<MemberId, Spell> spells_;
  // This is the map of the last observe(), and null before the first.
  std::shared_ptr<const PartitionMap> map_;
};

}  // namespace clusterkit
