// The part of `clusterkit check` about the user's application: the followed service, and its copy hooks. The
// functions are pure.
#pragma once

#include <optional>

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// Returns the subject "service", or nothing if the cluster has no application to report on.
std::optional<Subject> applicationOf(const ClusterResponse& cluster);

// Returns true if that subject has a finding on a missing or failing hook of a node that may own partitions.
bool hooksBlockCopies(const ClusterResponse& cluster);
// Returns false if that subject has a finding or a warning on the calls of this node's hook.
bool copyHookWorks(const NodeResponse& node);

}  // namespace clusterkit::diagnosis
