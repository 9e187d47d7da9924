#include "node/frontends/port_reservation.hpp"

#include <stdexcept>
#include <utility>

#include "base/exit_code.hpp"
#include "base/node_failure.hpp"
#include "net/listening.hpp"

namespace clusterkit {

PortReservation::PortReservation(HttpSettings& http) {
  if (http.listen.port != 0) return;
  try {
    net::Listening bound = net::listenOn(http.listen, net::kOnlyBind);
    http.reservedPort = bound.port;
    sockets_ = std::move(bound.sockets);
  } catch (const std::runtime_error& error) {
    throw NodeFailure(kExitAddressInUse, "cannot listen on " + toString(http.listen) + ": " + error.what());
  }
}

}  // namespace clusterkit
