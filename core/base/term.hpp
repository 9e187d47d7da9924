// The number of a leadership, as in Raft. Plugins call it `epoch` (clusterkit/consensus.h). It is not the
// Epoch of the partition map, which fences owners.
#pragma once

#include <clusterkit/types.hpp>

namespace clusterkit {

using Term = Number<struct TermTag>;

}  // namespace clusterkit
