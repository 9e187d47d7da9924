#include "cli/local/certificates.hpp"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <array>
#include <memory>
#include <stdexcept>

namespace clusterkit::cli {
namespace {

constexpr long kHour = 3600, kDay = 24 * kHour;
constexpr long kClockError = kHour;  // Another machine's clock may be this far behind ours.

template <auto free>
struct Freed {
  void operator()(auto* object) const { free(object); }
};
using Key = std::unique_ptr<EVP_PKEY, Freed<EVP_PKEY_free>>;
using Certificate = std::unique_ptr<X509, Freed<X509_free>>;
using Bytes = std::unique_ptr<BIO, Freed<BIO_free_all>>;

void must(bool done) {
  if (done) return;
  std::array<char, 256> reason{};
  ERR_error_string_n(ERR_get_error(), reason.data(), reason.size());
  throw std::runtime_error(std::string("OpenSSL cannot make the certificate: ") + reason.data());
}

std::string pemOf(auto write, auto... object) {
  const Bytes out(BIO_new(BIO_s_mem()));
  must(out && write(out.get(), object...) == 1);
  char* text = nullptr;
  const long size = BIO_get_mem_data(out.get(), &text);
  return {text, static_cast<std::size_t>(size)};
}

auto readPem(auto read, const std::string& pem) {
  const Bytes in(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  must(in != nullptr);
  return read(in.get(), nullptr, nullptr, nullptr);
}

void setSerial(X509* certificate) {
  std::array<unsigned char, 16> bytes{};
  must(RAND_bytes(bytes.data(), bytes.size()) == 1);
  bytes[0] = 0x40 | (bytes[0] & 0x3f);  // The serial is positive, and has the full length.
  const std::unique_ptr<BIGNUM, Freed<BN_free>> number(BN_bin2bn(bytes.data(), bytes.size(), nullptr));
  must(number && BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(certificate)) != nullptr);
}

void extend(X509* certificate, X509* issuer, int kind, const char* value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  const std::unique_ptr<X509_EXTENSION, Freed<X509_EXTENSION_free>> extension(
      X509V3_EXT_conf_nid(nullptr, &context, kind, value));
  must(extension && X509_add_ext(certificate, extension.get(), -1) == 1);
}

void addHosts(X509* certificate, const std::vector<std::string>& hosts) {
  const std::unique_ptr<GENERAL_NAMES, Freed<GENERAL_NAMES_free>> names(GENERAL_NAMES_new());
  for (const std::string& host : hosts) {
    const std::unique_ptr<ASN1_OCTET_STRING, Freed<ASN1_OCTET_STRING_free>> ip(a2i_IPADDRESS(host.c_str()));
    std::unique_ptr<GENERAL_NAME, Freed<GENERAL_NAME_free>> name(
        a2i_GENERAL_NAME(nullptr, nullptr, nullptr, ip ? GEN_IPADD : GEN_DNS, host.c_str(), 0));
    must(names && name && sk_GENERAL_NAME_push(names.get(), name.get()) > 0);
    static_cast<void>(name.release());
  }
  must(X509_add1_ext_i2d(certificate, NID_subject_alt_name, names.get(), 0, 0) == 1);
}

Certificate begin(const std::string& name, EVP_PKEY* key, long days) {
  Certificate certificate(X509_new());
  must(key != nullptr && certificate && X509_set_version(certificate.get(), X509_VERSION_3) == 1);
  setSerial(certificate.get());
  X509_gmtime_adj(X509_getm_notBefore(certificate.get()), -kClockError);
  // The validity includes both its first and its last second.
  X509_gmtime_adj(X509_getm_notAfter(certificate.get()), days * kDay - kClockError - 1);
  must(X509_set_pubkey(certificate.get(), key) == 1);
  must(X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate.get()), "CN", MBSTRING_UTF8,
                                  reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0) == 1);
  extend(certificate.get(), nullptr, NID_subject_key_identifier, "hash");
  return certificate;
}

CertifiedKey signedBy(EVP_PKEY* issuer, X509* certificate, EVP_PKEY* key) {
  must(X509_sign(certificate, issuer, EVP_sha256()) > 0);
  return {pemOf(PEM_write_bio_X509, certificate),
          pemOf(PEM_write_bio_PrivateKey, key, nullptr, nullptr, 0, nullptr, nullptr)};
}

}  // namespace

CertifiedKey newAuthority() {
  const Key key(EVP_EC_gen("P-256"));
  const Certificate certificate = begin("ClusterKit authority", key.get(), 3650);
  X509* self = certificate.get();
  must(X509_set_issuer_name(self, X509_get_subject_name(self)) == 1);
  extend(self, self, NID_authority_key_identifier, "keyid:always");
  extend(self, self, NID_basic_constraints, "critical,CA:TRUE,pathlen:0");
  extend(self, self, NID_key_usage, "critical,keyCertSign,cRLSign");
  return signedBy(key.get(), self, key.get());
}

CertifiedKey newCertificate(const CertifiedKey& authority, const Holder& holder) {
  const Certificate issuer(readPem(PEM_read_bio_X509, authority.certificate));
  const Key issuerKey(readPem(PEM_read_bio_PrivateKey, authority.key));
  if (!issuer || !issuerKey || X509_check_private_key(issuer.get(), issuerKey.get()) != 1)
    throw std::runtime_error("the CA's certificate and key do not match");
  if (X509_cmp_current_time(X509_get0_notAfter(issuer.get())) <= 0)
    throw std::runtime_error("the CA certificate has expired");
  const Key key(EVP_EC_gen("P-256"));
  const Certificate certificate = begin(holder.name, key.get(), 825);
  must(X509_set_issuer_name(certificate.get(), X509_get_subject_name(issuer.get())) == 1);
  extend(certificate.get(), issuer.get(), NID_authority_key_identifier, "keyid:always");
  extend(certificate.get(), issuer.get(), NID_basic_constraints, "critical,CA:FALSE");
  extend(certificate.get(), issuer.get(), NID_key_usage, "critical,digitalSignature");
  extend(certificate.get(), issuer.get(), NID_ext_key_usage,
         holder.hosts.empty() ? "clientAuth" : "serverAuth,clientAuth");
  if (!holder.hosts.empty()) addHosts(certificate.get(), holder.hosts);
  return signedBy(issuerKey.get(), certificate.get(), key.get());
}

}  // namespace clusterkit::cli
