// The name and the possible contents of a named value in a node's store. The value records whether the
// cluster required authentication when the node last knew (see node/access_memory.hpp).
#pragma once

#include <string_view>

namespace clusterkit {

inline constexpr const char* kAccessName = "core.access";
inline constexpr std::string_view kAccessClosed = "closed", kAccessOpen = "open";

}  // namespace clusterkit
