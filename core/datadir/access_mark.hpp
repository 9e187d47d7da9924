// The name of a value in a node's store. The value records the cluster's AccessMode when the node last knew
// it, as toString() writes it (see node/access_memory.hpp).
#pragma once

namespace clusterkit {

inline constexpr const char* kAccessName = "core.access";

}  // namespace clusterkit
