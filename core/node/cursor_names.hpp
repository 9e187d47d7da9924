// Names the cursors that a sink keeps in the node's storage plugin. The functions are pure, and
// nameOfLocalCursor() turns their results into keys.
#pragma once

#include <string>
#include <vector>

#include "events/sink_rules.hpp"

namespace clusterkit {

inline std::string dropCursorOf(const SinkRules& sink) { return sink.name + ".drops"; }

// A change of the storage plugin and a recovery must keep all of these.
inline std::vector<std::string> localCursorsOf(const SinkRules& sink) {
  return {sink.name, sink.copies() ? dropCursorOf(sink) : sink.name + ".gap"};
}

}  // namespace clusterkit
