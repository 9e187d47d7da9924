// Reports the expiry of certificates and of tokens. The function is pure.
#pragma once

#include <optional>

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// Returns nothing if no node reports an expiry.
std::optional<Subject> expiryOf(const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
