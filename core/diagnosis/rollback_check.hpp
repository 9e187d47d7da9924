// The part of `clusterkit check` about partitions that may have lost acknowledged writes. It is pure.
#pragma once

#include <string>

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// Returns a warning that names the partitions that were recently rolled back, or "" if there are none.
std::string rollbackWarning(const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
