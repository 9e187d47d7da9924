#include "tls/failure.hpp"

#include "tls/openssl.hpp"

namespace clusterkit::tls {
namespace {

using What = Failure::What;

// Describes the alert that the other side has sent. Returns an empty string for other errors.
std::string refusalIn(int reason) {
  switch (reason) {
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
      return "it wants to see a certificate; give one with its key as 'certificate' and 'key'";
    case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE:
      return "it refuses the connection; it may want to see a certificate, or knows none of the offered "
             "ciphers";
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA: return "it does not know the CA that signed the shown certificate";
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED: return "it says that the shown certificate has expired";
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
    case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
      return "it does not accept the shown certificate for clients";
    case SSL_R_UNSUPPORTED_PROTOCOL:
    case SSL_R_TLSV1_ALERT_PROTOCOL_VERSION:
      return "it speaks no version of TLS that is allowed here: 1.2 or 1.3";
    default: return {};
  }
}

}  // namespace

Failure failureOf(const std::string& objection) {
  const unsigned long error = ERR_peek_error();  // the first is the cause
  const char* words = ERR_reason_error_string(error);
  const std::string refusal = refusalIn(ERR_GET_REASON(error));
  ERR_clear_error();
  if (!refusal.empty()) return {What::Refused, refusal};
  if (!objection.empty()) return {What::Other, objection};
  return {What::Other, words != nullptr ? words : "the connection broke"};
}

}  // namespace clusterkit::tls
