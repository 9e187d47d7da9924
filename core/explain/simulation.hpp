// Predicts what would happen if nodes failed, joined or were removed.
#pragma once

#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "explain/explanation.hpp"

namespace clusterkit::explain {

inline constexpr std::size_t kMaxChangedNodes = 200;  // the limit for nodes that are added or removed

// The changes to simulate. The failures happen first, all at once. Then nodes are added, then removed, and
// only then do copies move.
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
  // These compare the current map with the map after all moves have finished.
  std::size_t copiesMoved = 0;
  Duration firstCopyAfter{};  // The leader waits this long before it begins the first of those copies.
  std::vector<Move> moves;
  std::vector<Node> nodes;  // sorted by id
  // The partitions at risk right after the changes, before anything is copied. `offline` ones have no live
  // copy. `lastCopies` have only one, although the cluster wants more.
  std::vector<PartitionId> offline, lastCopies;
};

// Runs the simulation on the caller's thread, which takes seconds with thousands of partitions. Once `goesOn`
// returns false, it soon ends with an incomplete result. Throws std::invalid_argument with a message for
// people if the changes are invalid.
Simulation simulate(
    const Situation& situation, const WhatIf& changes,
    const std::function<bool()>& goesOn = [] { return true; });

}  // namespace clusterkit::explain
