#include "net/keepalive.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>

namespace clusterkit::net::keepalive {

// These options fail only if the socket is not a TCP socket.
void enable(const Socket& socket) {
  const auto choose = [&](int level, int option, int value) {
    ::setsockopt(socket.descriptor(), level, option, &value, sizeof value);
  };
  choose(IPPROTO_TCP, TCP_NODELAY, 1);
  choose(SOL_SOCKET, SO_KEEPALIVE, 1);
  choose(IPPROTO_TCP, TCP_KEEPIDLE, idleSeconds);
  choose(IPPROTO_TCP, TCP_KEEPINTVL, intervalSeconds);
  choose(IPPROTO_TCP, TCP_KEEPCNT, probes);
}

}  // namespace clusterkit::net::keepalive
