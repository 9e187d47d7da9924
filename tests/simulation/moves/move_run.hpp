// A run in which programs with data hooks take writes, while a cluster with handoff = immediate and the
// product's default timing changes and fails. It has a cluster of its own.
#pragma once

#include "simulation/simulation.hpp"

namespace clusterkit::sim {

inline bool hasMoveRun(std::uint64_t seed) { return seed % 12 == 1; }

// A failure's last steps go to `out`.
SeedResult simulateMoves(std::uint64_t seed, std::ostream& out, Trace::Echo echo, Backend backend);

}  // namespace clusterkit::sim
