// The gray run of a seed bootstraps a cluster and injects one lasting fault, during which the cluster must
// serve. All safety invariants of the ordinary run apply as well, and the cluster must converge after the
// fault.
#pragma once

#include "simulation/simulation.hpp"

namespace clusterkit::sim {

// Writes the last steps of a failure to `out`. Only the result's violation, trace hash, events, simulated
// time, histories and gray faults are set.
SeedResult simulateGray(std::uint64_t seed, std::ostream& out, Trace::Echo echo = Trace::Echo::Silent,
                        Backend backend = Backend::Raft);

}  // namespace clusterkit::sim
