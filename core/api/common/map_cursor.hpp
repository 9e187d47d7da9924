// The position of a client that follows the nodes' map or a group's map. The functions are pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cluster/model/state.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {

// A cursor means the same on every node. Clients treat its text as opaque.
struct MapCursor {
  ClusterId cluster;  // A restore changes the id, because it may reuse indexes.
  LogIndex index;     // The client has all changes up to this index.
  // This is a hash of the nodes, their roles and their stores; roles have no index. It is 0 for a group, and
  // describes the filter for the changes of a service.
  std::uint64_t nodes = 0;

  // Returns whether the client has seen changes that this node has not applied yet.
  bool isAheadOf(const ClusterState& state) const {
    return cluster == state.facts->id && index > state.appliedIndex;
  }
  std::string text() const;
};

// Parses the parameter `since`, if there is one. Throws RequestError (400) if it is not a cursor.
std::optional<MapCursor> parseMapCursor(const Query& query);

// Throws RequestError (503) for a cursor that isAheadOf() the node's state.
[[noreturn]] void refuseCursorAhead();

}  // namespace clusterkit::http
