// Connections within this process, over a Unix socket in Linux's abstract namespace, which leaves no file
// behind.
#pragma once

#include <sys/socket.h>
#include <sys/un.h>

#include <optional>

#include "net/socket.hpp"

namespace clusterkit::zmq {

struct LocalAddress {
  sockaddr_un address{};
  socklen_t size = 0;
};

struct LocalListening {
  net::Socket socket;
  LocalAddress address;  // Chosen by the kernel.
};

// Listens on a new address. Throws std::system_error.
LocalListening listenLocally(int backlog);

// Connects to a local listener. Returns nothing on failure, as when its backlog is full or no descriptor is
// left.
std::optional<net::Socket> connectTo(const LocalAddress& address);

}  // namespace clusterkit::zmq
