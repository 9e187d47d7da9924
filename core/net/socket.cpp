#include "net/socket.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <cerrno>
#include <cstring>
#include <system_error>

#include "net/address.hpp"

namespace clusterkit::net {
namespace {

const sockaddr_in& v4(const sockaddr_storage& any) { return reinterpret_cast<const sockaddr_in&>(any); }
const sockaddr_in6& v6(const sockaddr_storage& any) { return reinterpret_cast<const sockaddr_in6&>(any); }

}  // namespace

SocketAddress::SocketAddress(const sockaddr* address, socklen_t size) : size_(size) {
  std::memcpy(&storage_, address, size);
}

std::string SocketAddress::host() const {
  char text[INET6_ADDRSTRLEN] = {};
  const void* raw = family() == AF_INET6 ? static_cast<const void*>(&v6(storage_).sin6_addr)
                                         : static_cast<const void*>(&v4(storage_).sin_addr);
  return ::inet_ntop(family(), raw, text, sizeof text) != nullptr ? text : "";
}

std::uint16_t SocketAddress::port() const {
  return ntohs(family() == AF_INET6 ? v6(storage_).sin6_port : v4(storage_).sin_port);
}

SocketAddress SocketAddress::withPort(std::uint16_t port) const {
  SocketAddress changed = *this;
  if (family() == AF_INET6)
    reinterpret_cast<sockaddr_in6&>(changed.storage_).sin6_port = htons(port);
  else
    reinterpret_cast<sockaddr_in&>(changed.storage_).sin_port = htons(port);
  return changed;
}

std::string toString(const SocketAddress& address) {
  return toString(Address{address.host(), address.port()});
}

Socket::Socket(int family) : descriptor_(::socket(family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)) {
  if (!descriptor_.open()) throw std::system_error(errno, std::generic_category());
}

}  // namespace clusterkit::net
