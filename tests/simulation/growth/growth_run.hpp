// A run in which a cluster with handoff = immediate grows from 3 to 10 nodes and is drained back to 3, while
// slow partition_change hooks copy the data and the leader changes. It has a cluster of its own.
#pragma once

#include "simulation/simulation.hpp"

namespace clusterkit::sim {

inline bool hasGrowthRun(std::uint64_t seed) { return seed % 24 == 15; }

// A failure's last steps go to `out`.
SeedResult simulateGrowth(std::uint64_t seed, std::ostream& out, Trace::Echo echo, Backend backend);

}  // namespace clusterkit::sim
