// The connections that have come to the port, and the bounds on them. Everything [loop].
#pragma once

#include <list>
#include <string>

#include "inbound.hpp"
#include "listener.hpp"

namespace clusterkit::tls_transport {

class Callers {
 public:
  // Connections in their handshake, and those of nodes that are no peers.
  static constexpr std::size_t kMaxUnauthenticated = 128;
  // Connections of one peer on one lane. There are several while those of an earlier run time out.
  static constexpr std::size_t kMaxPeerSessions = 4;

  Callers(Wiring& wiring, Links& links);  // throws Error

  std::uint16_t port() const { return listener_.port(); }
  // Once a second: closes connections that have not greeted in time, or are not trusted any more.
  void check(unsigned& checksLeft);

 private:
  using Place = std::list<Inbound>::iterator;

  void admit(net::Socket socket, std::string source);
  void makeRoomForStranger();
  void advance(Place caller);
  void greeted(Place caller);
  void drop(Place caller, const Error& why);

  Wiring& wiring_;
  Links& links_;
  std::list<Inbound> all_;  // the oldest first
  Listener listener_;
};

}  // namespace clusterkit::tls_transport
