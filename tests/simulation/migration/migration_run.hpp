// A run in which nodes start on the logs and snapshots of a cluster below kOldestLiveLevel, and migrate it
// amid crashes and partitions. It has a cluster of its own.
#pragma once

#include "simulation/simulation.hpp"

namespace clusterkit::sim {

inline bool hasMigrationRun(std::uint64_t seed) { return seed % 12 == 9; }

// A failure's last steps go to `out`.
SeedResult simulateMigration(std::uint64_t seed, std::ostream& out, Trace::Echo echo, Backend backend);

}  // namespace clusterkit::sim
