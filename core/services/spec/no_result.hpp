// A check that is critical only because what was known of it counts no more: after a restart or a restore.
#pragma once

#include <string_view>

namespace clusterkit {

// Its output. It is part of the replicated state from feature level 2 on, so the words must not change.
inline constexpr std::string_view kNoResultYet = "no result since its node has started";

}  // namespace clusterkit
