// How soon TCP itself notices that the other host is gone: for all connections between nodes alike.
#pragma once

#include "net/socket.hpp"

namespace clusterkit::net::keepalive {

inline constexpr int idleSeconds = 5, intervalSeconds = 2, probes = 3;

// Also turns Nagle's algorithm off: a transport gathers its writes itself.
void enable(const Socket& socket);

}  // namespace clusterkit::net::keepalive
