// Who should own which partition. Strategies are pure: the same request gives the same answer on every
// machine.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "clusterkit/types.hpp"
#include "placement/partition_map.hpp"

namespace clusterkit {

enum class NodeStanding : std::uint8_t {
  Available,  // live; may own partitions
  Absent,     // down, but expected back: keeps copies it has, gets none, is primary only where no other owner
              // lives
  Leaving,    // live, but gives everything away
};

// A node as placement sees it. A node that is not in the request loses all it owns.
struct PlacementNode {
  MemberId member;
  std::string id;            // decides the order among equals; unique in a request
  std::string zone;          // nodes without a zone share the zone ""
  std::uint32_t weight = 1;  // 0: owns nothing
  NodeStanding standing = NodeStanding::Available;
  // It is the primary of these while it may own partitions, and keeps their copies while it is absent.
  std::vector<PartitionId> pinned = {};
  // Ownership follows a service that this node does not have. The node gets its share of the copies, but is
  // primary only by a pin, or where no owner with the service is available.
  bool lacksService = false;
  // The node is up, but counts as leaving because it has failed too often. If it has the followed service,
  // it is still a better primary than a node that lacks it. Strategies do not look at this.
  bool heldBack = false;

  friend bool operator==(const PlacementNode&, const PlacementNode&) = default;
};

// Decides what `balanced` gives up when the zones are too unequal for both goals. Other strategies ignore zones.
enum class ZonePriority : std::uint8_t {
  Balance,   // Every node gets its share, even if some partitions then have all their copies in one zone.
  Survival,  // Every partition has copies in at least two zones, even if some nodes then exceed their share.
};

struct PlacementRequest {
  std::span<const PlacementNode> nodes;  // in any order
  std::uint32_t replicationFactor = 1;   // primary included; fewer nodes than this is no error
  const Assignment& present;             // one element per partition; owners may be unknown to `nodes`
  ZonePriority zonePriority = ZonePriority::Balance;
  // These partitions will keep their owners whatever the result says, so they count towards those shares.
  std::span<const PartitionId> frozen = {};
};

class PlacementStrategy {
 public:
  virtual ~PlacementStrategy() = default;
  virtual std::string_view name() const = 0;
  // One element per partition of request.present. Empty owners only when no node may own anything.
  virtual Assignment assign(const PlacementRequest& request) const = 0;
};

// "balanced" or "rendezvous-md5"; null for any other name. The object lives for ever.
const PlacementStrategy* findPlacementStrategy(std::string_view name);

}  // namespace clusterkit
