// Writes the partition map as JSON, whole or in part. The functions are pure.
#pragma once

#include <cstdint>
#include <string>

#include "api/common/map_cursor.hpp"
#include "cluster/replication/membership.hpp"
#include "http/common/ip_format.hpp"

namespace clusterkit::http {

// These are the responses that cover all partitions.
enum class MapDocument : std::uint8_t {
  Cluster,     // GET /cluster
  Partitions,  // GET /partitions
  Stats,       // GET /partitions/stats
  Map,         // GET /v1/map without a usable cursor
};
std::string mapDocumentJson(MapDocument document, const ClusterState& state, const Membership& membership,
                            IpFormat ipFormat);

// Returns the index of the last command that changed the map, its nodes or their stores.
LogIndex mapIndexOf(const ClusterState& state);
MapCursor mapCursorOf(const ClusterState& state, const Membership& membership);
// Returns whether the state can tell what has changed since the cursor.
bool knowsChangesSince(const ClusterState& state, const MapCursor& since);
// Returns the changes after `since`, for which knowsChangesSince() must be true. A state that is behind the
// cursor has no changes, and returns the same cursor.
std::string mapChangesJson(const ClusterState& state, const Membership& membership, IpFormat ipFormat,
                           const MapCursor& since);

}  // namespace clusterkit::http
