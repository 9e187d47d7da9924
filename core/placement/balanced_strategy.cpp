#include "placement/balanced_strategy.hpp"

#include <algorithm>

#include "placement/copies.hpp"
#include "placement/failover_spread.hpp"
#include "placement/placement_problem.hpp"
#include "placement/primaries.hpp"

namespace clusterkit {

namespace {

// Replicas are ordered by seniority, because the oldest is the most likely to have all data. The first replica
// is therefore open to choice only if all replicas are new.
void chooseFirstReplicas(const PlacementProblem& problem, OwnerTable& owners) {
  FailoverSpread spread(problem);
  std::vector<std::uint32_t> open;
  for (std::uint32_t p = 0; p < owners.size(); ++p) {
    if (owners[p].size() < 2) continue;
    if (problem.present.contains(p, owners[p][1]))
      spread.add({owners[p][0], owners[p][1]});
    else
      open.push_back(p);
  }
  for (const std::uint32_t p : open) {
    const auto row = owners[p];
    const auto rank = [&](NodeNumber n) { return spread.rank({}, {row[0], n}); };
    owners.moveForward(p, std::ranges::min(row.subspan(1), {}, rank), 1);
    spread.add({row[0], row[1]});
  }
}

}  // namespace

Assignment BalancedStrategy::assign(const PlacementRequest& request) const {
  const PlacementProblem problem(request);
  OwnerTable owners = placeCopies(problem);
  std::vector<std::uint32_t> unpinned;
  for (std::uint32_t p = 0; p < owners.size(); ++p) {
    if (const NodeNumber pin = problem.pinnedPrimary(p); owners.contains(p, pin))
      owners.moveForward(p, pin, 0);
    else
      unpinned.push_back(p);
  }
  const bool isEven = choosePrimaries(problem, unpinned, owners);
  chooseFirstReplicas(problem, owners);
  // Otherwise an exchange could allow a better balance, and the next plan would not be empty. It could
  // also give a partition an owner with the service behind a primary without it.
  if (isEven && !problem.hasPartialService) relieveFirstReplicas(problem, owners);
  return problem.withMembers(owners);
}

}  // namespace clusterkit
