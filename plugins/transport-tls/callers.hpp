// Owns the accepted connections, and bounds their number.
#pragma once

#include <list>
#include <string>

#include "inbound.hpp"
#include "listener.hpp"

namespace clusterkit::tls_transport {

// Runs on the node loop. The wiring and the links must outlive it.
class Callers {
 public:
  // The limit for connections that are in their handshake, or come from nodes that are not peers.
  static constexpr std::size_t kMaxUnauthenticated = 128;
  // The limit for one peer on one lane. A peer has several connections while those of an earlier run time
  // out.
  static constexpr std::size_t kMaxPeerSessions = 4;

  // Starts to listen. Throws Error if that fails.
  Callers(Wiring& wiring, Links& links);

  std::uint16_t port() const { return listener_.port(); }
  // Closes connections that have not sent Hello in time, or are no longer trusted. Call it once a second. For
  // `checksLeft`, see Connection::checkTrust().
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
