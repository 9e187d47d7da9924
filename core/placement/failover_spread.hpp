// Counts how often each pair of nodes owns a partition together, and in which roles. The planner breaks ties
// with it, so that the failure of a node burdens all others by their weights.
#pragma once

#include <cstdint>
#include <vector>

#include "placement/placement_problem.hpp"

namespace clusterkit {

// The primary of a partition and its first two replicas. Missing owners are kNobody.
struct FailoverOrder {
  NodeNumber primary = kNobody, first = kNobody, second = kNobody;
};

// Returns the failover order if `primary` leads, and the other owners keep their order.
inline FailoverOrder failoverOrderOf(std::span<const NodeNumber> owners, NodeNumber primary) {
  FailoverOrder result{primary};
  for (const NodeNumber n : owners)
    if (n != primary && result.second == kNobody)
      (result.first == kNobody ? result.first : result.second) = n;
  return result;
}

inline constexpr std::size_t kMaxSpreadNodes = 256;

// FailoverSpread is not thread-safe. With more nodes than kMaxSpreadNodes it counts nothing, and every rank
// is 0. Chance alone spreads the pairs there, and the counters would grow with the square of the nodes.
class FailoverSpread {
 public:
  explicit FailoverSpread(const PlacementProblem& problem);

  bool enabled() const { return !pairs_.empty(); }
  void add(FailoverOrder owners) { count(owners, 1); }
  // Changes the counts for a partition whose order changes from `before` to `after`. Returns the rank of the
  // change: the lower, the more even the spread. Its magnitude is below 2^42.
  std::int64_t replace(FailoverOrder before, FailoverOrder after);
  // Returns what replace() would, and leaves the counts as they were.
  std::int64_t rank(FailoverOrder before, FailoverOrder after);

 private:
  struct Pair {
    std::int32_t firstReplica = 0, replica = 0, together = 0;
  };

  std::int64_t count(FailoverOrder owners, std::int32_t step);

  std::vector<std::int64_t> burdens_;  // This is the inverse of each node's weight.
  std::vector<Pair> pairs_;
};

// Looks for first replicas that would get well above their share of primaries if one node failed, and
// relieves them by exchanging owners between two partitions. An exchange keeps every node's loads, the order
// of replicas by age, the spread over zones, and the numbers of new copies and new primaries. A balanced
// placement therefore never changes. The search is bounded.
void relieveFirstReplicas(const PlacementProblem& problem, OwnerTable& owners);

}  // namespace clusterkit
