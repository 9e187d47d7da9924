// Reports the addresses that clients cannot use, as the nodes have found them. It is pure.
#pragma once

#include <string>
#include <vector>

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// Returns the warnings of all nodes. Nodes with the same warning share a line.
std::vector<std::string> addressWarnings(const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
