// A run in which unmodified servers are sharded by copy and drop hooks, while servers, nodes and the network
// fail and an operator adds and drains nodes. It has a cluster of its own, so the seed's other runs do not
// depend on it.
#pragma once

#include "simulation/simulation.hpp"

namespace clusterkit::sim {

inline bool hasApplicationRun(std::uint64_t seed) { return seed % 12 == 6; }

// A failure's last steps go to `out`.
SeedResult simulateApplications(std::uint64_t seed, std::ostream& out, Trace::Echo echo = Trace::Echo::Silent,
                                Backend backend = Backend::Raft);

}  // namespace clusterkit::sim
