// The old-copy mark is a named value in the store of a node that has found out that it lacks acknowledged
// writes. It holds the cluster's id in hex, so a recovery, which changes that id, ends its effect.
#pragma once

namespace clusterkit {

inline constexpr const char* kOldCopyMarkName = "core.old_copy";

}  // namespace clusterkit
