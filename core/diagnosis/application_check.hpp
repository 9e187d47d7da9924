// The part of `clusterkit check` about the user's application: the followed service, and its copy hooks.
#pragma once

#include <optional>

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// Returns nothing if no service is followed and there is no reason to suggest one. What is only a risk is in
// the summary, so that it does not fail the check. The function is pure.
std::optional<Subject> applicationOf(const ClusterAnswer& cluster);

}  // namespace clusterkit::diagnosis
