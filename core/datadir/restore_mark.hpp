// A named value that `snapshot restore` and `recover` leave in a store for a consensus with an engine: the index of the
// snapshot that they wrote. See CK_RUN_RESTORED. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/cluster_types.hpp"

namespace clusterkit {

inline constexpr const char* kRestoreMarkName = "core.restored";

inline std::string restoreMarkOf(LogIndex snapshot) { return std::to_string(snapshot.value); }

// The mark stays in the store, and counts only until the log goes on.
inline bool isJustRestored(std::string_view mark, const StoreImage& image) {
  return image.snapshot.index && mark == restoreMarkOf(image.snapshot.index) &&
         image.last <= image.snapshot.index;
}

}  // namespace clusterkit
