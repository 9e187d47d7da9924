// Marks a check that is critical only because a restart or a restore has invalidated its last result.
#pragma once

#include <string_view>

namespace clusterkit {

// This is the output of such a check. From feature level 2 on it is part of the replicated state, so the
// words must not change.
inline constexpr std::string_view kNoResultYet = "no result since its node has started";

}  // namespace clusterkit
