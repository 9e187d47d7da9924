// A named value in a node's store: whether access was closed when the node last knew it. Pure.
#pragma once

#include <string_view>

namespace clusterkit {

inline constexpr const char* kAccessName = "core.access";
inline constexpr std::string_view kAccessClosed = "closed", kAccessOpen = "open";

}  // namespace clusterkit
