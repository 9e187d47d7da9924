#include "placement/copies.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "placement/copy_flow.hpp"
#include "placement/legacy_rest.hpp"

namespace clusterkit {

namespace {

std::int64_t imbalanceOf(const OwnerTable& owners, std::span<const Share> shares) {
  const std::vector<std::int64_t> loads = owners.loads(shares.size());
  std::int64_t sum = 0;
  for (std::size_t n = 0; n < shares.size(); ++n)
    sum += std::abs(loads[n] - std::clamp(loads[n], shares[n].low, shares[n].high));
  return sum;
}

bool holdersAreComplete(const CopyRules& rules) {
  for (std::uint32_t p = 0; p < rules.holders.size(); ++p) {
    const CopyRules::Partition& rule = rules.partitions[p];
    if (rules.holders[p].size() != rule.copies) return false;
    if (rule.pin != kNobody && !rules.holders.contains(p, rule.pin)) return false;
  }
  return true;
}

OwnerTable placeByRules(const PlacementProblem& problem, const CopyRules& rules) {
  OwnerTable owners = cheapestCopies(problem, rules);
  for (std::uint32_t p = 0; p < owners.size(); ++p)
    std::ranges::sort(owners[p], {},
                      [&](NodeNumber n) { return std::pair(problem.present.position(p, n), n); });
  const bool onlySpreadsZones = owners != rules.holders && holdersAreComplete(rules) &&
                                imbalanceOf(owners, rules.shares) == imbalanceOf(rules.holders, rules.shares);
  if (onlySpreadsZones && problem.zonePriority == ZonePriority::Balance && isAtLegacyRest(problem, rules))
    return rules.holders;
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
