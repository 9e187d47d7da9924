// IP addresses as the kernel takes them, and the sockets that use them.
#pragma once

#include <sys/socket.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "os/owned_descriptor.hpp"

namespace clusterkit::net {

// An IP address with a port.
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

// An owned stream socket, close-on-exec.
class Socket {
 public:
  explicit Socket(int family);  // not blocking; throws std::system_error
  // Owns a socket that somebody else has opened.
  static Socket owning(int descriptor) { return Socket(OwnedDescriptor(descriptor)); }

  int descriptor() const { return descriptor_.get(); }
  int release() { return descriptor_.release(); }  // the caller closes the descriptor

 private:
  explicit Socket(OwnedDescriptor opened) : descriptor_(std::move(opened)) {}

  OwnedDescriptor descriptor_;
};

}  // namespace clusterkit::net
