// The one port that all peers connect to, and who accepts there: a ROUTER, or a proxy before two of them while members
// without a key are heard. [loop]
#pragma once

#include <poll.h>

#include <optional>
#include <vector>

#include "listener.hpp"
#include "security/greeting_proxy.hpp"

namespace clusterkit::zmq {

class Acceptor {
 public:
  // Begins to listen. Throws Error: CK_CONFLICT when the address is in use.
  explicit Acceptor(Wiring& wiring);

  const Address& bound() const { return bound_; }  // with a port in place of 0

  // Ends all connections that came while plain ones were taken: members connect anew, with their keys. Does nothing
  // where only keys are taken already.
  void takeOnlyKeys();

  void service(std::uint64_t now);
  struct Arrival {
    Listener& over;  // the answer goes back there
    Listener::Frame frame;
  };
  std::optional<Arrival> next();  // nothing: all that has arrived is read
  void addWaits(std::vector<pollfd>& out) const;
  std::uint64_t deadline() const;  // ns on the host's clock; UINT64_MAX = none

 private:
  Listener router_;
  std::optional<Listener> plain_;  // beside router_, which takes keys then
  std::optional<GreetingProxy> proxy_;
  bool plainFirst_ = false;
  Address bound_;
};

}  // namespace clusterkit::zmq
