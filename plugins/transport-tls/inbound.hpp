// A connection that another node has dialled, for one lane. Any holder of a trusted certificate is greeted, because a
// leader tries a candidate that does not know it yet. A message counts only while the member that the connection has
// named is a peer with the name in that certificate. Everything [loop]; throws as Connection does.
#pragma once

#include <optional>
#include <string>

#include "connection.hpp"
#include "link.hpp"

namespace clusterkit::tls_transport {

class Inbound final : private FrameReader::Handler {
 public:
  // `source` is the caller's IP address.
  Inbound(Wiring& wiring, Links& links, net::Socket socket, std::string source);

  Connection& connection() { return connection_; }
  const std::string& source() const { return source_; }
  const Greeting& hello() const { return hello_; }  // from 0: none has come
  Link* sender() const;                             // null: a stranger

  void advance();  // when the connection is ready

  std::uint64_t charged = 0;  // the loop's time that it has taken before its greeting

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
