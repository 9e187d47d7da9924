// A connection that this node has dialled, for one lane to one peer. It carries messages once the other end
// has presented the peer's certificate and named the peer's member id.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "connection.hpp"

namespace clusterkit::tls_transport {

struct Addressee {
  std::uint64_t member = 0;
  std::string name;  // The name that its certificate must have.
};

// Runs on the node loop, and throws as Connection does. The wiring must outlive it.
class Outbound final : private FrameReader::Handler {
 public:
  Outbound(Wiring& wiring, const net::SocketAddress& address, Addressee peer, std::uint32_t lane);

  Connection& connection() { return connection_; }
  const net::SocketAddress& address() const { return address_; }
  bool welcomed() const { return welcomed_; }

  // Reads, and stages Hello once the handshake is done. Call it when the socket is ready.
  void receive();
  // Returns whether the time limit for connecting or for the Welcome has passed.
  bool overdue() const;
  // Stages a Ping. Throws if nothing has arrived since the last three.
  void beat();

 private:
  bool wants(FrameKind kind, std::size_t size) override;
  void take(FrameKind kind, std::string payload) override;
  void greet();

  Wiring& wiring_;
  const net::SocketAddress address_;
  const Addressee peer_;
  const std::uint32_t lane_;
  Connection connection_;
  bool greeted_ = false, welcomed_ = false;
  unsigned missedResponses_ = 0;
};

}  // namespace clusterkit::tls_transport
