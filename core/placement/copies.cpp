#include "placement/copies.hpp"

#include <algorithm>
#include <utility>

#include "placement/copy_flow.hpp"

namespace clusterkit {

namespace {

OwnerTable placeByRules(const PlacementProblem& problem, const CopyRules& rules) {
  OwnerTable owners = cheapestCopies(problem, rules);
  for (std::uint32_t p = 0; p < owners.size(); ++p)
    std::ranges::sort(owners[p], {},
                      [&](NodeNumber n) { return std::pair(problem.present.position(p, n), n); });
  return owners;
}

}  // namespace

// The share of an absent node is capped by what it holds, so a plan that takes copies from it can change the
// shares of the next plan. The loop includes that next plan. It ends because absent nodes only lose copies.
OwnerTable placeCopies(const PlacementProblem& problem) {
  const auto same = [](const Share& a, const Share& b) { return a.low == b.low && a.high == b.high; };
  CopyRules rules(problem, problem.present);
  for (;;) {
    OwnerTable owners = placeByRules(problem, rules);
    if (problem.availableCount == problem.nodeCount()) return owners;
    CopyRules next(problem, owners);
    if (std::ranges::equal(rules.shares, next.shares, same)) return owners;
    rules = std::move(next);
  }
}

}  // namespace clusterkit
