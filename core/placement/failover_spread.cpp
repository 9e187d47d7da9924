#include "placement/failover_spread.hpp"

#include <algorithm>

#include "placement/fair_shares.hpp"

namespace clusterkit {

FailoverSpread::FailoverSpread(const PlacementProblem& problem) {
  if (problem.nodeCount() > kMaxSpreadNodes) return;
  pairs_.resize(problem.nodeCount() * problem.nodeCount());
  for (const PlacementNode& node : problem.nodes)
    burdens_.push_back(kMaxNodeWeight / std::clamp(node.weight, 1U, kMaxNodeWeight));
}

std::int64_t FailoverSpread::replace(FailoverOrder before, FailoverOrder after) {
  const std::int64_t removed = count(before, -1);
  return count(after, 1) - removed;
}

std::int64_t FailoverSpread::rank(FailoverOrder before, FailoverOrder after) {
  const std::int64_t result = replace(before, after);
  replace(after, before);
  return result;
}

// Returns a weighted sum of the counters that include these owners. The first replica matters most, because
// Heir::First promotes it. Heir::Even may promote any replica, and any other owner is a source for new
// copies.
std::int64_t FailoverSpread::count(FailoverOrder owners, std::int32_t step) {
  if (!enabled()) return 0;
  const auto change = [&](std::int32_t Pair::*role, NodeNumber a, NodeNumber b) -> std::int64_t {
    if (b == kNobody) return 0;
    std::int32_t& counter = pairs_[a * burdens_.size() + b].*role;
    counter += step;
    return (step > 0 ? counter : counter + 1) * burdens_[b];
  };
  const auto together = [&](NodeNumber a, NodeNumber b) {
    return b == kNobody ? 0 : change(&Pair::together, a, b) + change(&Pair::together, b, a);
  };
  const auto [primary, first, second] = owners;
  return 8 * change(&Pair::firstReplica, primary, first) +
         4 * (change(&Pair::replica, primary, first) + change(&Pair::replica, primary, second)) +
         together(primary, first) + together(primary, second) + together(first, second);
}

}  // namespace clusterkit
