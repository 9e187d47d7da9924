// A connection that another node has dialled, for one lane. Anyone with a trusted certificate gets a Welcome,
// because a leader probes a joining node that does not know it yet. A message is accepted only while the
// member named in Hello is a peer with the name in that certificate.
#pragma once

#include <optional>
#include <string>

#include "connection.hpp"
#include "link.hpp"

namespace clusterkit::tls_transport {

// Runs on the node loop, and throws as Connection does. The wiring and the links must outlive it.
class Inbound final : private FrameReader::Handler {
 public:
  // `source` is the caller's IP address.
  Inbound(Wiring& wiring, Links& links, net::Socket socket, std::string source);

  Connection& connection() { return connection_; }
  const std::string& source() const { return source_; }
  const Greeting& hello() const { return hello_; }  // Its `from` is 0 until Hello has arrived.
  Link* sender() const;  // Returns null unless the caller is an authenticated peer.

  // Reads and responds. Call it when the socket is ready.
  void advance();

  std::uint64_t charged = 0;  // The nanoseconds that the loop has spent on this connection up to Hello.

 private:
  bool wants(FrameKind kind, std::size_t size) override;
  void take(FrameKind kind, std::string payload) override;
  void refuseMessage();

  Wiring& wiring_;
  Links& links_;
  Connection connection_;
  const std::string source_;
  Greeting hello_;
  bool begun_ = false;
};

}  // namespace clusterkit::tls_transport
