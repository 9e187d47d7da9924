// Places copies by a minimum-cost flow. It is pure, and any thread may call it.
#pragma once

#include "placement/copy_rules.hpp"

namespace clusterkit {

// Returns owners that satisfy the rule of every partition, in no particular order. Among those it minimizes,
// in this order: the distance of the loads from their shares, the pairs of owners in one zone, the new
// copies, and the present primaries that lose their copy.
OwnerTable cheapestCopies(const PlacementProblem& problem, const CopyRules& rules);

}  // namespace clusterkit
