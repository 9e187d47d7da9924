#include "tls/tickets.hpp"

#include <cstring>

#include "tls/certificate.hpp"

namespace clusterkit::tls {
namespace {

using std::chrono::sys_seconds;

sys_seconds endInTicket(SSL_SESSION* session) {
  void* data = nullptr;
  std::size_t size = 0;
  sys_seconds::rep end = sys_seconds::max().time_since_epoch().count();
  if (session != nullptr) SSL_SESSION_get0_ticket_appdata(session, &data, &size);
  if (size == sizeof end) std::memcpy(&end, data, size);
  return sys_seconds(std::chrono::seconds(end));
}

int writeTicket(SSL* connection, void*) {
  const sys_seconds::rep end = endOfClient(connection).time_since_epoch().count();
  return SSL_SESSION_set1_ticket_appdata(SSL_get_session(connection), &end, sizeof end);
}

SSL_TICKET_RETURN verifyTicket(SSL*, SSL_SESSION* session, const unsigned char*, std::size_t,
                               SSL_TICKET_STATUS status, void*) {
  if (status != SSL_TICKET_SUCCESS && status != SSL_TICKET_SUCCESS_RENEW)
    return SSL_TICKET_RETURN_IGNORE_RENEW;
  // A full handshake follows, with the client's current certificate.
  if (endInTicket(session) <= std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()))
    return SSL_TICKET_RETURN_IGNORE_RENEW;
  return status == SSL_TICKET_SUCCESS ? SSL_TICKET_RETURN_USE : SSL_TICKET_RETURN_USE_RENEW;
}

}  // namespace

void limitTicketsByCertificate(SSL_CTX* server) {
  SSL_CTX_set_session_ticket_cb(server, writeTicket, verifyTicket, nullptr);
}

// A resumed session has no verified chain.
sys_seconds endOfClient(const SSL* connection) {
  const STACK_OF(X509)* verified = SSL_get0_verified_chain(connection);
  return verified != nullptr ? periodOf(verified).ends : endInTicket(SSL_get_session(connection));
}

}  // namespace clusterkit::tls
