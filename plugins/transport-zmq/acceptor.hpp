// The port that all peers connect to. One ROUTER accepts there. While connections without a key are allowed
// beside those with one, a proxy accepts instead, and forwards to two ROUTERs.
#pragma once

#include <poll.h>

#include <optional>
#include <vector>

#include "listener.hpp"
#include "security/greeting_proxy.hpp"

namespace clusterkit::zmq {

// Runs on the node loop. The wiring must outlive it.
class Acceptor {
 public:
  // Starts to listen. Throws Error, with CK_CONFLICT if the address is in use.
  explicit Acceptor(Wiring& wiring);

  const Address& bound() const { return bound_; }  // Has the actual port if port 0 was configured.

  // Removes the proxy and closes all its connections, so members reconnect with their keys. Does nothing if
  // there is no proxy.
  void takeOnlyKeys();

  // Lets the proxy, if there is one, accept connections and forward bytes.
  void service(std::uint64_t now);
  struct Arrival {
    Listener& over;  // A response must be sent through this listener.
    Listener::Frame frame;
  };
  // Returns the next frame, or nothing when all that has arrived has been read.
  std::optional<Arrival> next();
  // Returns the descriptor of the main ROUTER, which the caller must poll. It lasts as long as this object.
  int descriptor() const { return router_.descriptor(); }
  // Appends the other descriptors that the caller must poll.
  void addWaits(std::vector<pollfd>& out) const;
  // Returns when service() is due, in nanoseconds on the host's clock; UINT64_MAX = never.
  std::uint64_t deadline() const;

 private:
  Listener router_;
  // Exists together with the proxy. router_ then takes the keyed connections.
  std::optional<Listener> plain_;
  std::optional<GreetingProxy> proxy_;
  bool plainFirst_ = false;
  Address bound_;
};

}  // namespace clusterkit::zmq
