#include "tls/own_certificate.hpp"

#include <new>
#include <vector>

#include "tls/pem_file.hpp"

namespace clusterkit::tls {
namespace {

struct ReleaseList {
  void operator()(STACK_OF(X509) * list) const { sk_X509_free(list); }
};

}  // namespace

struct OwnCertificate::Chain {
  std::vector<Owned<X509>> certificates;
};

OwnCertificate::OwnCertificate(const std::string& file) {
  // This may be the first use of OpenSSL, whose exit handler must stay off as it does for a Context.
  OPENSSL_init_ssl(OPENSSL_INIT_NO_ATEXIT, nullptr);
  chain_ = std::make_shared<const Chain>(Chain{readCertificates(FileError::Of::Certificate, file)});
}

// Many clients ignore the common name.
bool OwnCertificate::isValidFor(const std::string& host) const {
  constexpr int kNotAnAddress = -2;
  X509* own = chain_->certificates.front().get();
  int result = X509_check_ip_asc(own, host.c_str(), 0);
  if (result == kNotAnAddress)
    result = X509_check_host(own, host.data(), host.size(), X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, nullptr);
  ERR_clear_error();
  return result == 1;
}

bool OwnCertificate::isSignedBy(const std::string& authorities) const {
  return leadsTo(authorities.c_str(), nullptr);
}

bool OwnCertificate::isSignedBySystem() const {
  return leadsTo(X509_get_default_cert_file(), X509_get_default_cert_dir());
}

bool OwnCertificate::leadsTo(const char* file, const char* directory) const {
  const std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)> store(X509_STORE_new(), X509_STORE_free);
  const std::unique_ptr<STACK_OF(X509), ReleaseList> presented(sk_X509_new_null());
  const Owned<X509_STORE_CTX> verification(X509_STORE_CTX_new());
  if (!store || !presented || !verification) throw std::bad_alloc();
  X509_STORE_load_locations(store.get(), file, nullptr);
  if (directory != nullptr) X509_STORE_load_locations(store.get(), nullptr, directory);
  X509_STORE_set_flags(store.get(), X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_NO_CHECK_TIME);
  for (const Owned<X509>& certificate : chain_->certificates)
    sk_X509_push(presented.get(), certificate.get());
  X509* own = chain_->certificates.front().get();
  const bool verified = X509_STORE_CTX_init(verification.get(), store.get(), own, presented.get()) == 1 &&
                        X509_verify_cert(verification.get()) == 1;
  ERR_clear_error();
  return verified;
}

}  // namespace clusterkit::tls
