// Sets the protocol that a client offers in its handshake (RFC 7301). The default is HTTP/1.1.
#pragma once

#include <string_view>

#include "tls/stream.hpp"

namespace clusterkit::tls {

// Call this before the handshake. `protocol` has up to 255 bytes, such as "h2". If it is empty, the client
// offers none.
void offerProtocol(Stream& stream, std::string_view protocol);

}  // namespace clusterkit::tls
