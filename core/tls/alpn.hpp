// The protocol that a client offers in its handshake (RFC 7301). Unless it is told otherwise, that is HTTP/1.1.
#pragma once

#include <string_view>

#include "tls/stream.hpp"

namespace clusterkit::tls {

// Before the handshake. `protocol` has up to 255 bytes, such as "h2"; empty: the client offers none.
void offerProtocol(Stream& stream, std::string_view protocol);

}  // namespace clusterkit::tls
