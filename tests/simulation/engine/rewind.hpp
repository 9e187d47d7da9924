// Ends a run by restoring the engine from a backup, while only some nodes are ahead of that backup. The
// cluster then has two histories, so only the invariants for rewinds are checked.
#pragma once

#include <cstddef>

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

// Runs the rewind. Returns how many nodes have stopped because their log is ahead of the engine's.
std::size_t rewind(Cluster& cluster, const EnginePlan& plan);

}  // namespace clusterkit::sim
