// The defaults of feature level 8 give up availability for the sake of an application's data. Whoever creates
// a cluster meets them at once. An upgrade finishes unattended, beside hooks that may only listen, so there
// they need more evidence (core/moves/README.md).
#pragma once

#include "cluster/model/state.hpp"

namespace clusterkit {

// Returns whether the cluster was created below feature level 8. A restore does not change that.
inline bool wasUpgraded(const ClusterState& state) { return !state.checksHost; }

}  // namespace clusterkit
