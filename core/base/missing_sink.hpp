// Describes a sink whose section is missing from its node's configuration. The node, the API and `check`
// share this record.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace clusterkit {

// A node keeps the events of a missing sink until it has run for this long without the section.
inline constexpr std::chrono::days kMissingSinkRetention{7};

struct MissingSink {
  std::string name;
  std::uint64_t lag = 0;          // This counts all events after its cursor, whatever their type.
  bool hadUndelivered = false;    // Events that waited when its section disappeared are still undelivered.
  std::uint64_t secondsLeft = 0;  // The node deletes the backlog after running for this much longer.
  std::uint64_t backlogBytes = 0;
  std::string backlogError = {};  // It says why the backlog has dropped events recently, or cannot be saved.
};

}  // namespace clusterkit
