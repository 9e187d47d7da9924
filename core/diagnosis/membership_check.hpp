// Advises on nodes that are down, and warns of risks that the next failure would expose. The functions are
// pure.
#pragma once

#include <string>
#include <vector>

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// Returns the findings about the nodes that are down. They advise replacing or removing a node only while the
// cluster has a leader and all its partitions without it.
std::vector<std::string> downNodeFindings(const ClusterResponse& cluster);

// These return a warning, or an empty string. A warning does not fail the check.
std::string seedWarning(const ClusterResponse& cluster);
std::string voterZoneWarning(const ClusterResponse& cluster);
// This one is about nodes with node.voter = false that still vote.
std::string nonVoterWarning(const ClusterResponse& cluster);
// This one is about a drain that cannot finish, because only nodes with node.voter = false would be left.
std::string lastVoterWarning(const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
