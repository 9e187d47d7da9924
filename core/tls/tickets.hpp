// A session that is resumed shows no certificate, and each resumption gives a new ticket. So a server writes the end
// of the client's certificate into the ticket, and takes no ticket after it (RFC 8446, section 4.6.1).
#pragma once

#include <chrono>

#include "tls/openssl.hpp"

namespace clusterkit::tls {

void limitTicketsByCertificate(SSL_CTX* server);
// When the client's certificate, or one above it, ends; max() without a certificate.
std::chrono::sys_seconds endOfClient(const SSL* connection);

}  // namespace clusterkit::tls
