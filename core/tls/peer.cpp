#include "tls/peer.hpp"

#include <algorithm>
#include <new>

#include "tls/certificate.hpp"
#include "tls/verdict.hpp"

namespace clusterkit::tls {
namespace {

using Certificates = STACK_OF(X509);

struct Verified {
  Identity identity;
  std::string objection;  // This is empty if the certificate is accepted.
};

Verified verify(const Context& context, X509* certificate, Certificates* between, unsigned long flags) {
  const Owned<X509_STORE_CTX> chain(X509_STORE_CTX_new());
  X509_STORE* authorities = SSL_CTX_get_cert_store(context.raw());
  if (!chain || X509_STORE_CTX_init(chain.get(), authorities, certificate, between) != 1)
    throw std::bad_alloc();
  X509_STORE_CTX_set_flags(chain.get(), flags);
  Verified verified;
  if (X509_verify_cert(chain.get()) == 1)
    verified = {{periodOf(X509_STORE_CTX_get0_chain(chain.get())), aliasesOf(certificate)},
                whyOfNoNode(certificate)};
  else
    verified.objection = objectionTo(chain.get(), context.authorities(), "");
  ERR_clear_error();
  return verified;
}

}  // namespace

bool Identity::has(const std::string& wanted) const {
  return !wanted.empty() && (wanted == name || std::ranges::count(aliases, wanted) > 0);
}

std::string whyNotOf(const std::string& name, const OwnIdentity& own, const Files& files) {
  if (own.identity.has(name)) return own.outOfTime;
  return files.certificate + ": the certificate is of '" + own.identity.name +
         "', and this node is known as '" + name + "'";
}

OwnIdentity ownIdentity(const Context& context, const Files& files) {
  X509* own = SSL_CTX_get0_certificate(context.raw());
  Certificates* between = nullptr;
  SSL_CTX_ctrl(context.raw(), SSL_CTRL_GET_CHAIN_CERTS, 0, static_cast<void*>(&between));
  const Verified now = verify(context, own, between, 0);
  if (now.objection.empty()) return {now.identity, {}};
  const Verified ever = verify(context, own, between, X509_V_FLAG_NO_CHECK_TIME);
  if (!ever.objection.empty()) throw FileError(FileError::Of::Certificate, files.certificate, ever.objection);
  return {ever.identity, files.certificate + ": " + now.objection};
}

Identity peerIdentity(const Stream& stream) {
  Identity identity{periodOf(SSL_get0_verified_chain(stream.raw()))};
  if (!identity.name.empty()) identity.aliases = aliasesOf(SSL_get0_peer_certificate(stream.raw()));
  return identity;
}

std::string distrustOf(const Stream& stream, const Context& context) {
  X509* shown = SSL_get0_peer_certificate(stream.raw());
  return verify(context, shown, SSL_get_peer_cert_chain(stream.raw()), 0).objection;
}

}  // namespace clusterkit::tls
