#include "placement/balanced_strategy.hpp"

#include <algorithm>

#include "placement/copies.hpp"
#include "placement/placement_problem.hpp"
#include "placement/primaries.hpp"

namespace clusterkit {

Assignment BalancedStrategy::assign(const PlacementRequest& request) const {
  const PlacementProblem problem(request);
  NumberedAssignment owners = placeCopies(problem);
  std::vector<std::size_t> unpinned;
  for (std::size_t p = 0; p < owners.size(); ++p) {
    const auto pin = std::ranges::find(owners[p], problem.pinnedPrimary(p));
    if (pin == owners[p].end())
      unpinned.push_back(p);
    else
      std::rotate(owners[p].begin(), pin, pin + 1);
  }
  choosePrimaries(problem, unpinned, owners);
  return problem.withMembers(owners);
}

}  // namespace clusterkit
