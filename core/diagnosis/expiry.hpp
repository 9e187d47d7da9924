// Certificates and the last administrator's token end by themselves. Pure.
#pragma once

#include <optional>

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// Nothing when no node knows of such an end.
std::optional<Subject> expiryOf(const ClusterAnswer& cluster);

}  // namespace clusterkit::diagnosis
