// Findings about nodes whose requests do not complete, and about slow disks. These functions are pure.
#pragma once

#include <string>
#include <vector>

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// Nodes that wait for the same thing share a finding. A missing leader and a problem of the engine are left
// to their own subjects.
std::vector<std::string> stallFindings(const ClusterResponse& cluster);
std::vector<std::string> slowDiskFindings(const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
