// Tells the addresses of this machine from others, such as its public address behind NAT.
#pragma once

#include "net/socket.hpp"

namespace clusterkit::net {

// Returns whether the host is a loopback address, or that of a network interface. Any thread may call this.
// Throws std::system_error if the interfaces cannot be listed.
bool isOwnAddress(const SocketAddress& address);

}  // namespace clusterkit::net
