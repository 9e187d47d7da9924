// A request in numbers: nodes in the order of their ids, owners as node numbers. What the parts of `balanced`
// share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "placement/owner_table.hpp"
#include "placement/placement_strategy.hpp"

namespace clusterkit {

struct PlacementProblem {
  explicit PlacementProblem(const PlacementRequest& request);

  std::size_t nodeCount() const { return nodes.size(); }
  std::uint32_t partitionCount() const { return present.size(); }
  bool available(NodeNumber n) const {
    return nodes[n].standing == NodeStanding::Available && nodes[n].weight > 0;
  }
  bool lacksService(NodeNumber n) const { return nodes[n].lacksService; }
  bool availableWithService(NodeNumber n) const { return available(n) && !lacksService(n); }
  // Returns the owner that is primary if balance does not matter: the first available one with the service,
  // or else the first available one, or else kNobody.
  NodeNumber firstCandidate(std::span<const NodeNumber> owners) const;
  bool absent(NodeNumber n) const { return nodes[n].standing == NodeStanding::Absent; }
  // The node that has to be the primary; kNobody: any.
  NodeNumber pinnedPrimary(std::size_t p) const {
    return pinOf[p] != kNobody && available(pinOf[p]) ? pinOf[p] : kNobody;
  }
  Assignment withMembers(const OwnerTable& numbered) const;

  std::vector<PlacementNode> nodes;   // by id
  std::vector<std::uint32_t> zoneOf;  // zones by number, in the order of their names
  std::uint32_t zoneCount = 0;
  std::size_t availableCount = 0;
  bool hasPartialService = false;  // Some available nodes have the followed service, and others lack it.
  std::size_t replicationFactor = 1;
  ZonePriority zonePriority = ZonePriority::Balance;
  OwnerTable present;             // owners that may keep what they have; all others are left out
  std::vector<NodeNumber> pinOf;  // by partition: an available node, an absent owner, or kNobody
  std::vector<bool> frozen;       // The index is the partition. See PlacementRequest::frozen.
};

}  // namespace clusterkit
