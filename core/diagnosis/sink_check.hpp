// Reports hook sinks that fail, lag, have lost events, or run nowhere, and the hooks in programs. It is pure.
#pragma once

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// Returns the subject "sinks". A loss is reported in addition to any other problem of the same sink.
Subject sinksOf(const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
