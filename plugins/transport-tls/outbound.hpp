// A connection that this node has dialled, for one lane to one peer. It carries messages once the other end has shown
// the peer's certificate and named the peer's member id. Everything [loop]; throws as Connection does.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "connection.hpp"

namespace clusterkit::tls_transport {

struct Addressee {
  std::uint64_t member = 0;
  std::string name;  // in its certificate
};

class Outbound final : private FrameReader::Handler {
 public:
  Outbound(Wiring& wiring, const net::SocketAddress& address, Addressee peer, std::uint32_t lane);

  Connection& connection() { return connection_; }
  const net::SocketAddress& address() const { return address_; }
  bool welcomed() const { return welcomed_; }

  void receive();        // when the connection is ready
  bool overdue() const;  // it should have been welcomed by now
  // Counts a heartbeat and asks for a sign of life; throws when three have brought none.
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
  unsigned unanswered_ = 0;
};

}  // namespace clusterkit::tls_transport
