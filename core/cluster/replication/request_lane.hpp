// Chooses the lane of a request to the leader, and of its response. Receivers of every version accept them on
// any lane.
#pragma once

#include <cstddef>

#include "base/cluster_types.hpp"

namespace clusterkit {

// Lease renewals are small, and must not queue behind megabytes of log entries. A large message, such as a
// lock with a large value, must not delay heartbeats.
inline Lane laneOfLeaderRequest(std::size_t bytes) {
  constexpr std::size_t kMaxControlBytes = 4 * 1024;
  return bytes <= kMaxControlBytes ? Lane::Control : Lane::Log;
}

}  // namespace clusterkit
