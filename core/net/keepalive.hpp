// The TCP keepalive settings of all connections between nodes. They determine how soon the kernel notices
// that the other host is gone.
#pragma once

#include "net/socket.hpp"

namespace clusterkit::net::keepalive {

inline constexpr int idleSeconds = 5, intervalSeconds = 2, probes = 3;

// Enables keepalive. Also disables Nagle's algorithm, because a transport batches its writes itself.
void enable(const Socket& socket);

}  // namespace clusterkit::net::keepalive
