#include "support/test_authority.hpp"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <memory>
#include <stdexcept>

namespace clusterkit::test {
namespace {

using Key = std::shared_ptr<EVP_PKEY>;
using Made = std::shared_ptr<X509>;

void must(bool condition) {
  if (!condition) throw std::runtime_error("OpenSSL could not make a certificate");
}

Key newKey() {
  Key key(EVP_EC_gen("P-256"), EVP_PKEY_free);
  must(key != nullptr);
  return key;
}

Made newCertificate(const Key& key, const TestAuthority::Wish& wish) {
  static long serial = 0;
  Made made(X509_new(), X509_free);
  must(made != nullptr);
  X509_set_version(made.get(), X509_VERSION_3);
  ASN1_INTEGER_set(X509_get_serialNumber(made.get()), ++serial);
  X509_gmtime_adj(X509_getm_notBefore(made.get()), wish.beginsIn);
  X509_gmtime_adj(X509_getm_notAfter(made.get()), wish.endsIn);
  X509_set_pubkey(made.get(), key.get());
  const auto* name = reinterpret_cast<const unsigned char*>(wish.commonName.data());
  const std::unique_ptr<X509_NAME, void (*)(X509_NAME*)> subject(X509_NAME_new(), X509_NAME_free);
  must(subject != nullptr);
  if (!wish.commonName.empty())
    must(X509_NAME_add_entry_by_txt(subject.get(), "CN", MBSTRING_UTF8, name,
                                    static_cast<int>(wish.commonName.size()), -1, 0) == 1);
  must(X509_set_subject_name(made.get(), subject.get()) == 1);
  return made;
}

void addExtension(const Made& made, X509* issuer, int kind, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, made.get(), nullptr, nullptr, 0);
  const std::unique_ptr<X509_EXTENSION, void (*)(X509_EXTENSION*)> extension(
      X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str()), X509_EXTENSION_free);
  must(extension && X509_add_ext(made.get(), extension.get(), -1) == 1);
}

void sign(const Made& made, X509* issuer, const Key& key) {
  must(X509_set_issuer_name(made.get(), X509_get_subject_name(issuer)) == 1);
  must(X509_sign(made.get(), key.get(), EVP_sha256()) > 0);
}

template <class Write>
void writePem(const std::filesystem::path& file, Write write) {
  const std::unique_ptr<BIO, int (*)(BIO*)> out(BIO_new_file(file.c_str(), "w"), BIO_free);
  must(out && write(out.get()) == 1);
}

}  // namespace

TestAuthority::TestAuthority(const std::string& name)
    : key_(newKey()), certificate_(newCertificate(key_, {.commonName = name})) {
  addExtension(certificate_, certificate_.get(), NID_basic_constraints, "critical,CA:TRUE");
  sign(certificate_, certificate_.get(), key_);
  writePem(file(), [&](BIO* out) { return PEM_write_bio_X509(out, certificate_.get()); });
}

Certificate TestAuthority::issue(const std::string& file, const Wish& wish) const {
  const Key key = newKey();
  const Made made = newCertificate(key, wish);
  if (!wish.hosts.empty()) addExtension(made, certificate_.get(), NID_subject_alt_name, wish.hosts);
  sign(made, certificate_.get(), key_);
  const Certificate files{(folder() / (file + ".pem")).string(), (folder() / (file + ".key")).string()};
  writePem(files.certificate, [&](BIO* out) { return PEM_write_bio_X509(out, made.get()); });
  const EVP_CIPHER* cipher = wish.passphrase.empty() ? nullptr : EVP_aes_256_cbc();
  const auto* secret = reinterpret_cast<const unsigned char*>(wish.passphrase.data());
  writePem(files.key, [&](BIO* out) {
    return PEM_write_bio_PrivateKey(out, key.get(), cipher, cipher == nullptr ? nullptr : secret,
                                    static_cast<int>(wish.passphrase.size()), nullptr, nullptr);
  });
  return files;
}

}  // namespace clusterkit::test
