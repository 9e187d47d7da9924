// The position of a watch. The client keeps it as a string, and any node can resume from it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cluster/replication/value_history.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit::http {

struct WatchCursor {
  ClusterId cluster;    // includes the generation; 0 if the watcher has nothing yet
  EventSeq last;        // the watcher's keys are as they were after this event
  bool synced = false;  // the watcher has all present values
  std::string given;    // until `synced`, the last key that was sent; empty if none was
};

// Encodes the cursor with letters, digits and dots. The result is only valid for a watch of the same keys.
std::string textOf(const WatchCursor& cursor, const WatchedKeys& keys);
// Decodes a result of textOf() for these keys. Throws RequestError for any other text.
WatchCursor parseWatchCursor(std::string_view text, const WatchedKeys& keys);

}  // namespace clusterkit::http
