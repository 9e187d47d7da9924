// The end of a run: the engine is put back from a backup, while some nodes know more than it and some do not. The
// cluster has two histories from then on, so only the invariants of rewinds are asked.
#pragma once

#include <cstddef>

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

// Returns how many nodes have stopped because they know more.
std::size_t rewind(Cluster& cluster, const EnginePlan& plan);

}  // namespace clusterkit::sim
