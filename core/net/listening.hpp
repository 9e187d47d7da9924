// Sockets that listen on every address of a host.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "net/address.hpp"
#include "net/socket.hpp"

namespace clusterkit::net {

struct Listening {
  std::vector<Socket> sockets;  // There is at least one socket. All are non-blocking.
  std::uint16_t port = 0;       // All sockets have this port.
};

// With this backlog, listenOn() binds the sockets but does not listen.
inline constexpr int kOnlyBind = -1;

// Listens on each address of the host. Port 0 picks a free port. "::" also accepts IPv4 clients. An address
// that this machine lacks is skipped if another one works: "localhost" often includes ::1 on machines without
// IPv6. Blocks while a name is resolved. Throws LookupError, or std::system_error with an errno.
Listening listenOn(const Address& address, int backlog);

// Accepts the next pending connection as a non-blocking socket. Returns nothing and sets errno on failure;
// EAGAIN means that no connection is pending.
std::optional<Socket> acceptFrom(const Socket& listening);

}  // namespace clusterkit::net
