// Recognizes the maps that the planner of earlier versions accepted although their zones could be spread
// better.
//
// That planner applied one cheapest chain of transfers at a time, and stopped for good when a chain did not
// pay because it changed one partition twice. About 1 % of the clusters with zones have such a map. An
// upgrade must not move their data, so this file repeats that planner's first search, with its costs and its
// order of ties.
#pragma once

#include "placement/copy_rules.hpp"

namespace clusterkit {

// Returns true if earlier versions would move no copy. The holders must satisfy the rule of every partition.
// Returns false for sizes that those versions did not support. It is pure, and any thread may call it.
bool isAtLegacyRest(const PlacementProblem& problem, const CopyRules& rules);

}  // namespace clusterkit
