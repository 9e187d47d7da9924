// Lets an operator drain, remove, replace, restart and transfer while the fault of a gray run lasts.
#pragma once

#include "simulation/simulation.hpp"

namespace clusterkit::sim {

// Runs a new cluster with the plan's fault, and adds the outcome to `result`. The operator picks nodes
// blindly, but obeys refusals. After each action, every healthy node must still serve (ActionsKeepService). A
// failure's last steps go to `out`.
void simulateOperator(GrayPlan plan, std::ostream& out, Trace::Echo echo, SeedResult& result);

}  // namespace clusterkit::sim
