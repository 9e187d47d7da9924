#include "net/source_address.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <cerrno>
#include <system_error>

#include "net/socket.hpp"

namespace clusterkit::net {
namespace {

constexpr std::uint16_t kDiscardPort = 9;

std::optional<SocketAddress> parseNumeric(const std::string& host) {
  sockaddr_in v4{};
  v4.sin_family = AF_INET;
  if (::inet_pton(AF_INET, host.c_str(), &v4.sin_addr) == 1)
    return SocketAddress(reinterpret_cast<const sockaddr*>(&v4), sizeof v4);
  sockaddr_in6 v6{};
  v6.sin6_family = AF_INET6;
  if (::inet_pton(AF_INET6, host.c_str(), &v6.sin6_addr) == 1)
    return SocketAddress(reinterpret_cast<const sockaddr*>(&v6), sizeof v6);
  return std::nullopt;
}

}  // namespace

std::optional<std::string> sourceAddressToward(const std::string& target) {
  const auto parsed = parseNumeric(target);
  if (!parsed) return std::nullopt;
  const SocketAddress remote = parsed->withPort(kDiscardPort);
  const OwnedDescriptor socket(::socket(remote.family(), SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (!socket.open() && errno == EAFNOSUPPORT) return std::nullopt;
  if (!socket.open()) throw std::system_error(errno, std::generic_category(), "socket");
  // Connecting a datagram socket only selects a route, and each kind of missing route has its own errno.
  if (::connect(socket.get(), remote.data(), remote.size()) != 0) return std::nullopt;
  sockaddr_storage local{};
  auto* raw = reinterpret_cast<sockaddr*>(&local);
  socklen_t size = sizeof local;
  if (::getsockname(socket.get(), raw, &size) != 0)
    throw std::system_error(errno, std::generic_category(), "getsockname");
  return SocketAddress(raw, size).host();
}

}  // namespace clusterkit::net
