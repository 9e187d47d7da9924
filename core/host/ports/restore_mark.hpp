// The restore mark is a named value that `snapshot restore` and `recover` write to a store, for a consensus
// with an outside engine. It holds the index of the snapshot that they wrote. See CK_RUN_RESTORED. When the
// consensus plugin changes, only the node that bootstraps the new log stores the mark.
#pragma once

#include <string>
#include <string_view>

#include "base/cluster_types.hpp"

namespace clusterkit {

inline constexpr const char* kRestoreMarkName = "core.restored";

inline std::string restoreMarkOf(LogIndex snapshot) { return std::to_string(snapshot.value); }

// Returns true if the store holds the restored snapshot and no later entry. The mark is never erased, so it
// applies only until the log grows.
inline bool isJustRestored(std::string_view mark, const StoreImage& image) {
  return image.snapshot.index && mark == restoreMarkOf(image.snapshot.index) &&
         image.last <= image.snapshot.index;
}

}  // namespace clusterkit
