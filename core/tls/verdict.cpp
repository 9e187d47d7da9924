#include "tls/verdict.hpp"

#include "tls/certificate.hpp"
#include "tls/stream.hpp"

namespace clusterkit::tls {
namespace {

std::string listed(const std::vector<std::string>& names) {
  constexpr std::size_t kMaxNames = 8;
  std::string out;
  for (std::size_t i = 0; i < names.size() && i < kMaxNames; ++i) out += (i == 0 ? "" : ", ") + names[i];
  return out.empty() ? "no host" : out + (names.size() > kMaxNames ? ", …" : "");
}

Stream& streamOfChain(X509_STORE_CTX* chain) {
  const auto* connection =
      static_cast<const SSL*>(X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()));
  return *static_cast<Stream*>(SSL_get_ex_data(connection, 0));
}

void note(X509_STORE_CTX* chain) {
  Stream& stream = streamOfChain(chain);
  stream.object(objectionTo(chain, stream.context().authorities(), stream.host()));
}

}  // namespace

std::string objectionTo(X509_STORE_CTX* chain, const std::string& authorities, const std::string& host) {
  const X509* certificate = X509_STORE_CTX_get_current_cert(chain);
  const int verdict = X509_STORE_CTX_get_error(chain);
  switch (verdict) {
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return "its certificate is for " + listed(hostsOf(certificate)) + ", and not for " + host;
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return "its certificate has expired on " + toText(X509_get0_notAfter(certificate));
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      return "its certificate was signed by " + issuerOf(certificate) + ", which is not among the CAs " +
             (authorities.empty() ? "of this system; name a PEM file with it as 'authorities'"
                                  : "in " + authorities);
    default: return std::string("its certificate is not accepted: ") + X509_verify_cert_error_string(verdict);
  }
}

// A client certificate from the same CA must not pass as a node's, even if it has the same name.
std::string whyOfNoNode(X509* certificate) {
  const auto isFor = [&](int purpose) { return X509_check_purpose(certificate, purpose, 0) == 1; };
  if (!isFor(X509_PURPOSE_SSL_SERVER) || !isFor(X509_PURPOSE_SSL_CLIENT))
    return "its certificate is not for both servers and clients; a node needs serverAuth and clientAuth";
  if (const std::string why = whyAmbiguous(certificate); !why.empty()) return "its certificate " + why;
  if (!holderOf(certificate)) return "its certificate has no common name, DNS name, e-mail address or URI";
  return {};
}

int verifyServer(int valid, X509_STORE_CTX* chain) {
  if (valid != 1) note(chain);
  return valid;
}

int verifyServerLeniently(int valid, X509_STORE_CTX* chain) {
  const std::string& host = streamOfChain(chain).host();
  const bool addressIsName =
      valid != 1 && X509_STORE_CTX_get_error(chain) == X509_V_ERR_IP_ADDRESS_MISMATCH &&
      X509_check_host(X509_STORE_CTX_get_current_cert(chain), host.data(), host.size(), 0, nullptr) == 1;
  return addressIsName ? 1 : verifyServer(valid, chain);
}

// The name in a client's certificate is its identity, so a certificate without a usable name is rejected. One
// with several names is accepted, so that its holder can send a token or be told what is wrong.
int verifyClient(int valid, X509_STORE_CTX* chain) {
  const X509* shown = X509_STORE_CTX_get_current_cert(chain);
  if (valid == 1 && X509_STORE_CTX_get_error_depth(chain) == 0 && !holderOf(shown) &&
      whyAmbiguous(shown).empty()) {
    X509_STORE_CTX_set_error(chain, X509_V_ERR_APPLICATION_VERIFICATION);
    return 0;
  }
  return valid;
}

int verifyPeer(int valid, X509_STORE_CTX* chain) {
  if (valid != 1) {
    note(chain);
    return valid;
  }
  if (X509_STORE_CTX_get_error_depth(chain) != 0) return valid;
  const std::string objection = whyOfNoNode(X509_STORE_CTX_get_current_cert(chain));
  if (objection.empty()) return valid;
  streamOfChain(chain).object(objection);
  X509_STORE_CTX_set_error(chain, X509_V_ERR_INVALID_PURPOSE);
  return 0;
}

}  // namespace clusterkit::tls
