// What would happen if nodes failed, came or were removed.
#pragma once

#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "explain/explanation.hpp"

namespace clusterkit::explain {

inline constexpr std::size_t kMaxChangedNodes = 200;  // that are added or removed

// The failures come first, all at once. Then nodes are added, then removed, and only then copies move.
struct WhatIf {
  struct NewNode {
    NodeId id;
    std::uint32_t weight = 1;
    std::string zone = {};
  };
  std::vector<NodeId> remove = {};
  std::vector<NewNode> add = {};
  std::vector<NodeId> fail = {};
  std::vector<std::string> failZones = {};
};

struct Simulation {
  struct Share {
    std::size_t primaries = 0, copies = 0;
  };
  struct Node {
    NodeId id;
    std::string zone;
    std::uint32_t weight = 1;
    std::string change;  // empty, "added", "removed" or "failed"
    Share before = {}, after = {};
  };
  struct Move {
    PartitionId partition;
    std::vector<NodeId> from, to;
  };

  std::string summary;
  std::vector<std::string> findings;
  // From the live map to the map when all has come to rest.
  std::size_t copiesMoved = 0;
  std::vector<Move> moves;
  std::vector<Node> nodes;  // by id
  // Right after the changes, before anything is copied: no live copy; only one, where the cluster wants more.
  std::vector<PartitionId> offline, lastCopies;
};

// Throws std::invalid_argument with a line for people. It takes seconds with thousands of partitions; once `goesOn` says
// false, it ends soon with an incomplete result.
Simulation simulate(
    const Situation& situation, const WhatIf& changes,
    const std::function<bool()>& goesOn = [] { return true; });

}  // namespace clusterkit::explain
