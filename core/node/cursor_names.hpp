// Names the cursors that a sink keeps in the node's storage plugin. The functions are pure, and
// nameOfLocalCursor() turns their results into keys.
#pragma once

#include <string>
#include <vector>

#include "events/scoped_cursor.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {

inline std::string dropCursorOf(const SinkRules& sink) { return sink.name + ".drops"; }

// A change of the storage plugin and a recovery must keep all of these.
inline std::vector<std::string> localCursorsOf(const SinkRules& sink) {
  if (sink.copies()) return {sink.name, dropCursorOf(sink)};
  return {sink.name, sink.name + ".gap", baselineOf(sink.name)};
}

}  // namespace clusterkit
