#include "tls/context.hpp"

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <string_view>

#include "tls/certificate.hpp"
#include "tls/pem_file.hpp"
#include "tls/tickets.hpp"
#include "tls/verdict.hpp"

namespace clusterkit::tls {
namespace {

constexpr std::string_view kHttp11 = "\x08http/1.1";  // as ALPN writes it
constexpr std::string_view kBetweenNodes =
    "\x0c"
    "clusterkit/1";

const unsigned char* bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

// A client that offers protocols gets this one, or no connection (RFC 7301).
template <const std::string_view& protocol>
int chooseProtocol(SSL*, const unsigned char** chosen, unsigned char* chosenSize,
                   const unsigned char* offered, unsigned offeredSize, void*) {
  const int found = SSL_select_next_proto(const_cast<unsigned char**>(chosen), chosenSize, bytes(protocol),
                                          protocol.size(), offered, offeredSize);
  return found == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_ALERT_FATAL;
}

// Returns a warning if the certificate itself has expired or is not valid yet.
std::string warningAbout(const std::string& file, const X509* certificate) {
  const ASN1_TIME* end = X509_get0_notAfter(certificate);
  const ASN1_TIME* begin = X509_get0_notBefore(certificate);
  const std::time_t now = std::time(nullptr);
  // The comparison returns -2 for a time that cannot be read.
  if (const int order = ASN1_TIME_cmp_time_t(end, now); order == -1 || order == 0)
    return file + ": the certificate has expired on " + toText(end);
  if (ASN1_TIME_cmp_time_t(begin, now) > 0)
    return file + ": the certificate is not valid before " + toText(begin);
  return {};
}

bool isRenewed(const X509* authority, const std::vector<Owned<X509>>& all) {
  return std::any_of(all.begin(), all.end(), [&](const Owned<X509>& other) {
    return X509_NAME_cmp(X509_get_subject_name(other.get()), X509_get_subject_name(authority)) == 0 &&
           periodOf(other.get()).ends > periodOf(authority).ends;
  });
}

bool signsChainOf(SSL_CTX* context, const X509* authority) {
  const auto signs = [&](const void* certificate) {
    return certificate != nullptr &&
           X509_NAME_cmp(X509_get_issuer_name(static_cast<const X509*>(certificate)),
                         X509_get_subject_name(authority)) == 0;
  };
  const X509* own = SSL_CTX_get0_certificate(context);
  OPENSSL_STACK* between = nullptr;
  if (own != nullptr) SSL_CTX_ctrl(context, SSL_CTRL_GET_CHAIN_CERTS, 0, static_cast<void*>(&between));
  for (int i = 0; i < OPENSSL_sk_num(between); ++i)
    if (signs(OPENSSL_sk_value(between, i))) return true;
  return signs(own);
}

// OpenSSL's exit handler would run before the destructor of a Node in a global variable, which still uses
// TLS. The option has no effect if the program has used OpenSSL before.
SSL_CTX* newContext(const SSL_METHOD* method) {
  return OPENSSL_init_ssl(OPENSSL_INIT_NO_ATEXIT, nullptr) == 1 ? SSL_CTX_new(method) : nullptr;
}

}  // namespace

Context::Context(const Files& files, Side side)
    : raw_(newContext(side == Side::Server   ? TLS_server_method()
                      : side == Side::Client ? TLS_client_method()
                                             : TLS_method()),
           Release()),
      side_(side),
      authorities_(files.authorities) {
  if (!raw_) throw std::bad_alloc();
  // The machine's openssl.cnf may already require a higher version.
  if (SSL_CTX_get_min_proto_version(raw()) < TLS1_2_VERSION)
    SSL_CTX_set_min_proto_version(raw(), TLS1_2_VERSION);
  SSL_CTX_set_options(raw(), SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
  // An idle connection needs no buffers.
  SSL_CTX_set_mode(raw(), SSL_MODE_RELEASE_BUFFERS);
  // A session is stored in the client's ticket, and not on the server.
  SSL_CTX_set_session_cache_mode(raw(), SSL_SESS_CACHE_OFF);
  X509_STORE_set_flags(SSL_CTX_get_cert_store(raw()), X509_V_FLAG_PARTIAL_CHAIN);
  using Of = FileError::Of;
  if (files.certificate.empty() && files.key.empty()) return;
  if (files.key.empty()) throw FileError(Of::Key, files.certificate, "comes without its key");
  if (files.certificate.empty()) throw FileError(Of::Certificate, files.key, "comes without its certificate");
  useIdentity(files);
}

std::shared_ptr<const Context> Context::forServer(const Files& files, ClientCertificates clients) {
  const std::shared_ptr<Context> out(new Context(files, Side::Server));
  SSL_CTX_set_alpn_select_cb(out->raw(), chooseProtocol<kHttp11>, nullptr);
  constexpr std::string_view kSessions = "clusterkit";
  SSL_CTX_set_session_id_context(out->raw(), bytes(kSessions), kSessions.size());
  if (clients == ClientCertificates::None) {
    // The node's HTTP client also uses these CAs, and reports what is wrong with the file.
    try {
      if (!files.authorities.empty()) out->trust(files.authorities, false);
    } catch (const FileError&) {
      ERR_clear_error();
    }
    return out;
  }
  out->trust(files.authorities, true);
  limitTicketsByCertificate(out->raw());
  const int must = clients == ClientCertificates::Required ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0;
  SSL_CTX_set_verify(out->raw(), SSL_VERIFY_PEER | must, verifyClient);
  return out;
}

std::shared_ptr<const Context> Context::forClient(const Files& files) {
  const std::shared_ptr<Context> out(new Context(files, Side::Client));
  SSL_CTX_set_alpn_protos(out->raw(), bytes(kHttp11), kHttp11.size());
  if (files.lenient) SSL_CTX_clear_options(out->raw(), SSL_OP_NO_RENEGOTIATION);
  if (files.anyServer) return out;
  std::error_code unreadable;  // trust() reports an unreadable path.
  if (files.authorities.empty())
    SSL_CTX_set_default_verify_paths(out->raw());
  else if (files.lenient && std::filesystem::is_directory(files.authorities, unreadable))
    SSL_CTX_load_verify_dir(out->raw(), files.authorities.c_str());
  else
    out->trust(files.authorities, false);
  SSL_CTX_set_verify(out->raw(), SSL_VERIFY_PEER, files.lenient ? verifyServerLeniently : verifyServer);
  return out;
}

std::shared_ptr<const Context> Context::forPeers(const Files& files) {
  const std::shared_ptr<Context> out(new Context(files, Side::Both));
  SSL_CTX_set_alpn_protos(out->raw(), bytes(kBetweenNodes), kBetweenNodes.size());
  SSL_CTX_set_alpn_select_cb(out->raw(), chooseProtocol<kBetweenNodes>, nullptr);
  // No session is resumed: each connection shows its certificate.
  SSL_CTX_set_options(out->raw(), SSL_OP_NO_TICKET);
  SSL_CTX_set_num_tickets(out->raw(), 0);
  // Otherwise OpenSSL verifies the own certificate in each handshake, in order to send its CA along.
  SSL_CTX_set_mode(out->raw(), SSL_MODE_NO_AUTO_CHAIN);
  out->trust(files.authorities, false);
  SSL_CTX_set_verify(out->raw(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, verifyPeer);
  return out;
}

void Context::useIdentity(const Files& files) {
  using Of = FileError::Of;
  std::vector<Owned<X509>> chain = readCertificates(Of::Certificate, files.certificate);
  const Owned<EVP_PKEY> key = readKey(files.key);
  X509* own = chain.front().get();
  const bool fits = X509_check_private_key(own, key.get()) == 1;
  ERR_clear_error();
  if (!fits)
    throw FileError(Of::Key, files.key, "does not belong to the certificate in " + files.certificate);
  // OpenSSL refuses what is too weak for its security level.
  const bool taken =
      SSL_CTX_use_certificate(raw(), own) == 1 && SSL_CTX_use_PrivateKey(raw(), key.get()) == 1;
  if (!taken) {
    const char* reason = ERR_reason_error_string(ERR_peek_last_error());
    const std::string text = reason != nullptr ? reason : "unknown reason";
    ERR_clear_error();
    throw FileError(Of::Certificate, files.certificate, "OpenSSL refuses the certificate: " + text);
  }
  own_ = periodOf(own);
  for (std::size_t i = 1; i < chain.size(); ++i) known_.push_back({periodOf(chain[i].get()), true});
  for (std::size_t i = 1; i < chain.size(); ++i)
    if (SSL_CTX_ctrl(raw(), SSL_CTRL_CHAIN_CERT, 0, chain[i].get()) == 1) (void)chain[i].release();
  warning_ = warningAbout(files.certificate, own);
}

void Context::trust(const std::string& file, bool advertiseToClients) {
  const std::vector<Owned<X509>> all = readCertificates(FileError::Of::Authorities, file);
  for (const Owned<X509>& authority : all) {
    // A server that asks for no certificate verifies none, and only watches when the CAs expire.
    if (advertiseToClients || !ofServer())
      X509_STORE_add_cert(SSL_CTX_get_cert_store(raw()), authority.get());
    if (advertiseToClients) SSL_CTX_add_client_CA(raw(), authority.get());
    if (side_ != Side::Client && !isRenewed(authority.get(), all))
      known_.push_back({periodOf(authority.get()), signsChainOf(raw(), authority.get())});
  }
}

std::optional<Period> Context::nextAuthority(std::chrono::sys_seconds now) const {
  const auto holds = [now](const Authority& one) { return one.period.ends > now; };
  const bool oneHolds = std::any_of(known_.begin(), known_.end(), holds);
  std::optional<Period> next;
  for (const Authority& one : known_)
    if ((one.ours || holds(one) || !oneHolds) && (!next || one.period.ends < next->ends)) next = one.period;
  return next;
}

}  // namespace clusterkit::tls
