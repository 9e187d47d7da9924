// The gray run of a seed: a new cluster is bootstrapped, one fault is injected and lasts, and the cluster must serve while
// it lasts. All safety invariants of the ordinary run apply as well, and the cluster must converge after the fault.
#pragma once

#include "simulation/simulation.hpp"

namespace clusterkit::sim {

// The last steps of a failure go to `out`. Only the result's violation, trace hash, events, simulated time, histories
// and gray faults are set.
SeedResult simulateGray(std::uint64_t seed, std::ostream& out, Trace::Echo echo = Trace::Echo::Silent,
                        Backend backend = Backend::Raft);

}  // namespace clusterkit::sim
