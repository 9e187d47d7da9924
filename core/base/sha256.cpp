#include "base/sha256.hpp"

#include <Poco/Crypto/DigestEngine.h>
#include <Poco/Exception.h>
#include <Poco/HMACEngine.h>
#include <Poco/SHA2Engine.h>
#include <openssl/err.h>

namespace clusterkit {
namespace {

// Poco::Crypto hashes several times as fast as Foundation's portable engine, but takes locks and microseconds
// to set up. That would slow down every request with a token.
constexpr std::size_t kMinBytesForCrypto = 512;

// HMACEngine needs a default constructor and these two constants.
struct Sha256Sizes {
  static constexpr int BLOCK_SIZE = 64, DIGEST_SIZE = 32;
};
struct PortableSha256 : Poco::SHA2Engine, Sha256Sizes {};
struct CryptoSha256 : Poco::Crypto::DigestEngine, Sha256Sizes {
  CryptoSha256() : Poco::Crypto::DigestEngine("SHA256") {}
};

// Poco::Crypto ignores OpenSSL's errors, so it must not be used if openssl.cnf leaves no provider of SHA-256.
bool startCrypto() try {
  // This is never undone. Otherwise the last engine would unload the TLS policy of openssl.cnf.
  Poco::Crypto::initializeCrypto();
  EVP_MD* const algorithm = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  const bool available = algorithm != nullptr;
  EVP_MD_free(algorithm);
  ERR_clear_error();
  return available;
} catch (const Poco::Exception&) {
  return false;  // Some versions of Poco insist on OpenSSL's legacy provider.
}

bool usesCrypto(std::string_view bytes) {
  if (bytes.size() < kMinBytesForCrypto) return false;
  static const bool available = startCrypto();
  return available;
}

std::string digestWith(Poco::DigestEngine&& engine, std::string_view bytes) {
  engine.update(bytes.data(), bytes.size());
  const Poco::DigestEngine::Digest& digest = engine.digest();
  return {digest.begin(), digest.end()};
}

}  // namespace

std::string sha256(std::string_view bytes) {
  return usesCrypto(bytes) ? digestWith(CryptoSha256(), bytes) : digestWith(PortableSha256(), bytes);
}

std::string hmac(std::string key, std::string_view text) {
  return usesCrypto(text) ? digestWith(Poco::HMACEngine<CryptoSha256>(key), text)
                          : digestWith(Poco::HMACEngine<PortableSha256>(key), text);
}

}  // namespace clusterkit
