// Reports what other machines and web pages can do to the cluster without a token. The function is pure.
#pragma once

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// The subject has only warnings, because an operator may have chosen an open cluster.
Subject accessOf(const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
