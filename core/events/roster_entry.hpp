// Describes what a node remembers about a sink across restarts, and counts the events that wait for it. All
// functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/model/state.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {

// This value of the node's store has one line per sink: its name, its scope, and the types and subjects that
// it takes. A sink that has got scope = leader keeps its former line until a leader has taken it over. The
// line of a sink without a section ends with `missing=SECONDS,SEQ`, which 0.8 reads as an unknown event type.
inline constexpr const char* kSinkRosterName = "core.sink-roster";

struct SinkAbsence {
  Duration runningTime{};    // The node has run for this long without the sink's section.
  EventSeq lastUndelivered;  // This event was the last that waited when the section disappeared, or 0.
};

struct RosterEntry {
  SinkRules rules;  // Only the name, the scope and the filter are stored.
  std::optional<SinkAbsence> absence = {};
};

std::string rosterText(const std::vector<RosterEntry>& entries);
// An absence that cannot be read is left out, so that its time starts again.
std::vector<RosterEntry> parseRoster(const std::string& text);
// Returns true if the stored `roster` has this sink with this scope.
bool rosterLists(const std::string& roster, const std::string& sink, SinkScope scope);

struct WaitingEvents {
  std::uint64_t count = 0;
  EventSeq last;  // It is 0 if none waits.
};

// Finds the sink's events in (after, upTo]. An event whose type is not known any more counts too.
WaitingEvents waitingEvents(const ClusterState& state, const SinkRules& sink, EventSeq after, EventSeq upTo);

}  // namespace clusterkit
