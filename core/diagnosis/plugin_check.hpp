// Reports a change of plugins that is in progress. It is pure.
#pragma once

#include <optional>
#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// Returns the subject "plugins": what runs, what is configured, and which nodes hold up a change. Returns
// nothing if no node reports its plugins.
std::optional<Subject> pluginsOf(const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
