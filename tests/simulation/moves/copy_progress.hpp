// Says how far the copies of a run with data hooks have come.
#pragma once

#include "simulation/moves/program_fleet.hpp"

namespace clusterkit::sim {

// Returns what keeps the cluster from being at rest, or an empty string. At rest, every program works, no
// partition has a record, and placement wants no copy anywhere else.
std::string whatIsUnfinished(MoveWorld& world, const ProgramFleet& fleet);
// Returns the owners and the record of a partition, in one line.
std::string describeCopies(const ClusterState& state, PartitionId partition);

}  // namespace clusterkit::sim
