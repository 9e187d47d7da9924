// Returns the plan of a simulated cluster without faults, whose leader runs the real LeaderDuties.
#pragma once

#include "simulation/plan.hpp"

namespace clusterkit::sim {

inline Plan withDuties(std::size_t nodes) {
  Plan plan(96);
  plan.nodes = nodes;
  plan.raft = RaftOptions{.electionTimeout = std::chrono::seconds(1)};
  plan.facts.partitionCount = 4;
  plan.facts.replicationFactor = 3;
  plan.facts.maxVoters = 5;
  plan.mixesVersions = false;
  plan.duties = ControllerOptions{};
  return plan;
}

}  // namespace clusterkit::sim
