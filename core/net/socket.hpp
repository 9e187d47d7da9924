// IP addresses in the kernel's format, and an owning handle for sockets.
#pragma once

#include <sys/socket.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "os/owned_descriptor.hpp"

namespace clusterkit::net {

// SocketAddress is an IP address with a port.
class SocketAddress {
 public:
  SocketAddress(const sockaddr* address, socklen_t size);

  const sockaddr* data() const { return reinterpret_cast<const sockaddr*>(&storage_); }
  socklen_t size() const { return size_; }
  int family() const { return storage_.ss_family; }  // AF_INET or AF_INET6
  std::string host() const;                          // "127.0.0.1", "::1"
  std::uint16_t port() const;
  SocketAddress withPort(std::uint16_t port) const;

  friend bool operator==(const SocketAddress& a, const SocketAddress& b) {
    return a.port() == b.port() && a.host() == b.host();
  }

 private:
  sockaddr_storage storage_{};
  socklen_t size_;
};

std::string toString(const SocketAddress& address);  // "127.0.0.1:8080", "[::1]:8080"

// Socket owns the descriptor of a socket, and closes it on destruction.
class Socket {
 public:
  // Opens a non-blocking, close-on-exec stream socket. Throws std::system_error.
  explicit Socket(int family);
  // Takes ownership of a socket that is already open.
  static Socket owning(int descriptor) { return Socket(OwnedDescriptor(descriptor)); }

  int descriptor() const { return descriptor_.get(); }
  int release() { return descriptor_.release(); }  // The caller must close the descriptor.

 private:
  explicit Socket(OwnedDescriptor opened) : descriptor_(std::move(opened)) {}

  OwnedDescriptor descriptor_;
};

}  // namespace clusterkit::net
