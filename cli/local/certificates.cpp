#include "cli/local/certificates.hpp"

#include <Poco/Crypto/EVPPKey.h>
#include <Poco/Crypto/X509Certificate.h>
#include <openssl/err.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <array>
#include <ctime>
#include <memory>
#include <sstream>
#include <stdexcept>

namespace clusterkit::cli {
namespace {

constexpr const char* kCurve = "prime256v1";
constexpr long kHour = 3600, kDay = 24 * kHour;
constexpr long kClockError = kHour;  // Another machine's clock may be this far behind ours.

template <auto free>
struct Freed {
  void operator()(auto* object) const { free(object); }
};
using Key = Poco::Crypto::EVPPKey;
// Poco reads and writes certificates, but cannot build or sign one.
using Certificate = std::unique_ptr<X509, Freed<X509_free>>;

void must(bool done) {
  if (done) return;
  std::array<char, 256> reason{};
  ERR_error_string_n(ERR_get_error(), reason.data(), reason.size());
  throw std::runtime_error(std::string("OpenSSL cannot make the certificate: ") + reason.data());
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

void setCommonName(X509* certificate, const std::string& name) {
  const std::unique_ptr<X509_NAME, Freed<X509_NAME_free>> subject(X509_NAME_new());
  const auto* text = reinterpret_cast<const unsigned char*>(name.c_str());
  must(subject && X509_NAME_add_entry_by_txt(subject.get(), "CN", MBSTRING_UTF8, text, -1, -1, 0) == 1);
  must(X509_set_subject_name(certificate, subject.get()) == 1);
}

Certificate begin(const std::string& name, EVP_PKEY* key, long days) {
  Certificate certificate(X509_new());
  must(certificate && X509_set_version(certificate.get(), X509_VERSION_3) == 1);
  setSerial(certificate.get());
  X509_gmtime_adj(X509_getm_notBefore(certificate.get()), -kClockError);
  // The validity includes both its first and its last second.
  X509_gmtime_adj(X509_getm_notAfter(certificate.get()), days * kDay - kClockError - 1);
  must(X509_set_pubkey(certificate.get(), key) == 1);
  setCommonName(certificate.get(), name);
  extend(certificate.get(), nullptr, NID_subject_key_identifier, "hash");
  return certificate;
}

CertifiedKey signedBy(EVP_PKEY* issuer, X509* certificate, const Key& key) {
  must(X509_sign(certificate, issuer, EVP_sha256()) > 0);
  std::ostringstream certificateText, keyText;
  Poco::Crypto::X509Certificate(certificate, /*shared=*/true).save(certificateText);
  key.save(nullptr, &keyText);
  return {certificateText.str(), keyText.str()};
}

}  // namespace

CertifiedKey newAuthority() try {
  Poco::Crypto::initializeCrypto();  // Otherwise Poco unloads openssl.cnf with its last object.
  Key key(kCurve);
  const Certificate certificate = begin("ClusterKit authority", key, 3650);
  X509* self = certificate.get();
  must(X509_set_issuer_name(self, X509_get_subject_name(self)) == 1);
  extend(self, self, NID_authority_key_identifier, "keyid:always");
  extend(self, self, NID_basic_constraints, "critical,CA:TRUE,pathlen:0");
  extend(self, self, NID_key_usage, "critical,keyCertSign,cRLSign");
  return signedBy(key, self, key);
} catch (const Poco::Exception& error) {
  throw std::runtime_error("cannot create the CA: " + error.message());
}

CertifiedKey newCertificate(const CertifiedKey& authority, const Holder& holder) try {
  Poco::Crypto::initializeCrypto();
  std::istringstream certificateText(authority.certificate), keyText(authority.key);
  const Poco::Crypto::X509Certificate ca(certificateText);
  const Certificate issuer(ca.dup());
  Key issuerKey(nullptr, &keyText);
  if (X509_check_private_key(issuer.get(), issuerKey) != 1)
    throw std::runtime_error("the CA's certificate and key do not match");
  // X509Certificate::expiresOn() of Poco 1.15.1 throws for every certificate.
  if (ASN1_TIME_cmp_time_t(X509_get0_notAfter(issuer.get()), std::time(nullptr)) <= 0)
    throw std::runtime_error("the CA certificate has expired");
  Key key(kCurve);
  const Certificate certificate = begin(holder.name, key, 825);
  must(X509_set_issuer_name(certificate.get(), X509_get_subject_name(issuer.get())) == 1);
  extend(certificate.get(), issuer.get(), NID_authority_key_identifier, "keyid:always");
  extend(certificate.get(), issuer.get(), NID_basic_constraints, "critical,CA:FALSE");
  extend(certificate.get(), issuer.get(), NID_key_usage, "critical,digitalSignature");
  extend(certificate.get(), issuer.get(), NID_ext_key_usage,
         holder.hosts.empty() ? "clientAuth" : "serverAuth,clientAuth");
  if (!holder.hosts.empty()) addHosts(certificate.get(), holder.hosts);
  return signedBy(issuerKey, certificate.get(), key);
} catch (const Poco::Exception& error) {
  throw std::runtime_error("cannot use the CA's certificate and key, which must be PEM files: " +
                           error.message());
}

}  // namespace clusterkit::cli
