// Chooses the HTTP port of a node whose http.listen has port 0. The node needs the port before it listens,
// because its address goes to its sinks and into its record in the cluster.
#pragma once

#include <vector>

#include "config/settings.hpp"
#include "net/socket.hpp"

namespace clusterkit {

// PortReservation holds sockets that are bound but do not listen. The kernel then gives the port to nobody
// who asks for a free one, but the node's server can bind it. Keep the object until the server listens.
class PortReservation {
 public:
  // Sets `http.reservedPort`, unless `http.listen` names a port. It blocks while a name is resolved, and
  // throws NodeFailure if the host cannot be bound.
  explicit PortReservation(HttpSettings& http);

 private:
  std::vector<net::Socket> sockets_;
};

}  // namespace clusterkit
