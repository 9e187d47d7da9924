// The port. It takes connections only as fast as the loop can afford the handshakes of strangers; the others wait in the kernel.
// Everything [loop].
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <string>

#include "net/listening.hpp"
#include "wiring.hpp"

namespace clusterkit::tls_transport {

class Listener {
 public:
  using Accepted = std::function<void(net::Socket socket, std::string source)>;

  Listener(Wiring& wiring, Accepted accepted);  // throws Error

  std::uint16_t port() const { return listening_.port; }
  void charge(std::uint64_t time);  // that the handshake of an accepted connection has taken
  void refund(std::uint64_t time);  // it was a peer's

 private:
  void owe(std::uint64_t time);
  void accept(const net::Socket& listening);
  void pauseUntil(std::uint64_t when);
  void want(std::uint32_t events);

  const Host host_;
  const Accepted accepted_;
  const net::Listening listening_;
  std::list<Poller::Watch> watches_;
  Timer resume_;
  std::uint64_t paidUntil_ = 0;  // a leaky bucket
};

}  // namespace clusterkit::tls_transport
