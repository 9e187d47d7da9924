// Where a watcher of values is. The client keeps it as a text, and any node can go on from it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cluster/replication/value_history.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit::http {

struct WatchCursor {
  ClusterId cluster;    // with its generation; 0: the watcher has nothing yet
  EventSeq last;        // what the watcher has is as it was after this event
  bool synced = false;  // it has all present values
  std::string given;    // before that, the last key that it has; empty: none
};

// Letters, digits and dots. It fits only these keys.
std::string textOf(const WatchCursor& cursor, const WatchedKeys& keys);
// Throws RequestError for any other text.
WatchCursor parseWatchCursor(std::string_view text, const WatchedKeys& keys);

}  // namespace clusterkit::http
