// What a placement of copies must satisfy: the number of copies of each partition, how many of them one zone
// may hold, and each node's share. It is a value that is computed from a problem and the present owners.
#pragma once

#include <cstdint>
#include <vector>

#include "placement/fair_shares.hpp"
#include "placement/placement_problem.hpp"

namespace clusterkit {

struct CopyRules {
  // Partition is the rule for one partition. Some set of owners always satisfies all three fields together.
  struct Partition {
    std::uint16_t copies = 0;
    std::uint16_t maxPerZone = 0;
    // This node must be an owner. kNobody means that there is no pin.
    NodeNumber pin = kNobody;
  };

  CopyRules(const PlacementProblem& problem, const OwnerTable& present);

  // These are the present owners that can stay without copying, in their present order.
  OwnerTable holders;
  std::vector<Partition> partitions;
  // This has each node's share of the copies, by node number. Pins and absent nodes can make it impossible to
  // meet all shares.
  std::vector<Share> shares;
};

}  // namespace clusterkit
