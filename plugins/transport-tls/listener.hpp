// The listening port. It accepts only as fast as the loop can afford handshakes with unauthenticated callers.
// The other connections wait in the kernel's backlog.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <string>

#include "net/listening.hpp"
#include "wiring.hpp"

namespace clusterkit::tls_transport {

// Runs on the node loop. The wiring must outlive it.
class Listener {
 public:
  // `source` is the caller's IP address, or empty if it is unknown.
  using Accepted = std::function<void(net::Socket socket, std::string source)>;

  // Starts to listen. Throws Error if that fails.
  Listener(Wiring& wiring, Accepted accepted);

  std::uint16_t port() const { return listening_.port; }
  // Accounts for the nanoseconds that a handshake has taken, which delays later accepts.
  void charge(std::uint64_t time);
  // Takes a charge back, because the caller has turned out to be a peer.
  void refund(std::uint64_t time);

 private:
  void addToBucket(std::uint64_t time);
  void accept(const net::Socket& listening);
  void pauseUntil(std::uint64_t when);
  void want(std::uint32_t events);

  const Host host_;
  const Accepted accepted_;
  const net::Listening listening_;
  std::list<Poller::Watch> watches_;
  Timer resume_;
  std::uint64_t paidUntil_ = 0;  // A leaky bucket: the time at which all charges have drained.
};

}  // namespace clusterkit::tls_transport
