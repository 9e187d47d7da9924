// What the configuration says about a hook sink.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "clusterkit/types.hpp"
#include "events/filter/subject_filter.hpp"

namespace clusterkit {

// A sink that names these types gets the calls of core/application instead of the cluster's events.
inline constexpr std::string_view kCopyCall = "partition_copy", kDropCall = "partition_drop",
                                  kOpenCall = "partition_open";
// Notices are about the sink's own node. They are not in the log, and only a sink that names them gets them.
inline constexpr const char *kSinkStart = "sink_start", *kQuorumLost = "quorum_lost",
                            *kQuorumRegained = "quorum_regained";

struct DeliveryRules {
  std::uint32_t concurrency = 1;               // deliveries at once
  std::uint32_t maxAttempts = 0;               // of one event; 0: no limit
  Duration backoff = std::chrono::seconds(1);  // before the second attempt; doubles with each further one
  Duration maxBackoff = std::chrono::minutes(1);
  std::set<std::string, std::less<>> types;  // of events; empty: all. A gap is told in any case
  SubjectFilter subjects = {};               // An event of those types must pass this too.
};

enum class SinkScope : std::uint8_t { Every, Leader };  // who delivers: every node, or the leader only

enum class SinkStart : std::uint8_t {
  New,     // with this node's own node_join or node_rejoin of this start
  Oldest,  // with the oldest event that is kept
  Next     // with the next event: New, for a sink that comes while the node runs
};

struct SinkRules {
  std::string name;  // of the section
  DeliveryRules delivery;
  Duration timeout = std::chrono::seconds(30);  // of one delivery
  SinkScope scope = SinkScope::Every;
  SinkStart start = SinkStart::New;  // of a sink without a cursor
  bool deadLetter = true;            // keep what was given up; false: only log it
  bool embedded = false;             // These are the hooks of an embedding program, which have no section.
  // It is set for a sink that only listens, and for an embedding program without a hook for partition_change.
  bool ignoresPartitionChanges = false;

  bool movesData = false;  // It is a data hook (cluster/model/data_hooks.hpp).
  // The section does not say that it moves data, so it is no data hook in an upgraded cluster.
  bool isPresumedToMoveData = false;

  bool copies() const { return delivery.types.contains(kCopyCall); }
};

std::string_view toString(SinkScope scope);

}  // namespace clusterkit
