// Keeps the moves of a plan away from data that was left behind on servers with copy hooks. The functions are
// pure, and any thread may call them.
#pragma once

#include "cluster/model/state.hpp"
#include "placement/plan_rebalance.hpp"

namespace clusterkit {

// Omits the moves of single copies onto such data. A partition whose owner must be emptied goes to the least
// loaded other server instead, if there is one.
void avoidLeftBehindData(const ClusterState& state, RebalancePlan& plan);
// Returns whether avoidLeftBehindData() would omit the move.
bool waitsForAdoption(const ClusterState& state, const Move& move);

}  // namespace clusterkit
