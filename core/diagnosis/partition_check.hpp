// The part of `clusterkit check` about the copies and primaries of partitions. It is pure.
#pragma once

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// Returns the subject "partitions". A consequence of a failed service or hook names its cause, and leaves the
// remedy to the subject "service".
Subject partitionsOf(const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
