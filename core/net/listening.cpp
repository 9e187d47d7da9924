#include "net/listening.hpp"

#include <netinet/in.h>

#include <cerrno>
#include <optional>
#include <system_error>

#include "net/lookup.hpp"

namespace clusterkit::net {
namespace {

// A port that is free at one address may be taken at the next one.
constexpr int kPortsTried = 16;

void check(int result) {
  if (result != 0) throw std::system_error(errno, std::generic_category());
}

void set(const Socket& socket, int level, int option, int value) {
  check(::setsockopt(socket.descriptor(), level, option, &value, sizeof value));
}

Socket listenAt(const SocketAddress& address, int backlog) {
  Socket socket(address.family());
  // This allows reuse after a restart. Without SO_REUSEPORT, a running process cannot share the port.
  set(socket, SOL_SOCKET, SO_REUSEADDR, 1);
  if (address.family() == AF_INET6) set(socket, IPPROTO_IPV6, IPV6_V6ONLY, address.host() == "::" ? 0 : 1);
  check(::bind(socket.descriptor(), address.data(), address.size()));
  if (backlog != kOnlyBind) check(::listen(socket.descriptor(), backlog));
  return socket;
}

std::uint16_t portOf(const Socket& socket) {
  sockaddr_storage bound{};
  socklen_t size = sizeof bound;
  check(::getsockname(socket.descriptor(), reinterpret_cast<sockaddr*>(&bound), &size));
  return SocketAddress(reinterpret_cast<const sockaddr*>(&bound), size).port();
}

Listening listenAtAll(const std::vector<SocketAddress>& addresses, int backlog) {
  Listening all;
  std::optional<std::system_error> missing;
  for (const SocketAddress& address : addresses) {
    try {
      all.sockets.push_back(listenAt(all.sockets.empty() ? address : address.withPort(all.port), backlog));
      all.port = portOf(all.sockets.back());
    } catch (const std::system_error& error) {
      const int reason = error.code().value();
      if (reason != EADDRNOTAVAIL && reason != EAFNOSUPPORT) throw;
      missing = error;
    }
  }
  if (all.sockets.empty()) throw std::system_error(missing->code());
  return all;
}

}  // namespace

Listening listenOn(const Address& address, int backlog) {
  const std::vector<SocketAddress> addresses = lookUp(address);
  for (int tried = 1;; ++tried) {
    try {
      return listenAtAll(addresses, backlog);
    } catch (const std::system_error& error) {
      const bool another = address.port == 0 && error.code().value() == EADDRINUSE && tried < kPortsTried;
      if (!another) throw;
    }
  }
}

std::optional<Socket> acceptFrom(const Socket& listening) {
  const int client = ::accept4(listening.descriptor(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (client < 0) return std::nullopt;
  return Socket::owning(client);
}

}  // namespace clusterkit::net
