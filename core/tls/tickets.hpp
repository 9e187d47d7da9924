// A resumed session shows no certificate, and each resumption issues a new ticket. So a server writes the
// expiry of the client's certificate into the ticket, and rejects the ticket after that time (RFC 8446,
// section 4.6.1).
#pragma once

#include <chrono>

#include "tls/openssl.hpp"

namespace clusterkit::tls {

void limitTicketsByCertificate(SSL_CTX* server);
// Returns when the first certificate of the client's chain expires, or max() if it showed none.
std::chrono::sys_seconds endOfClient(const SSL* connection);

}  // namespace clusterkit::tls
