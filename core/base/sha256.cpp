#include "base/sha256.hpp"

#include <Poco/HMACEngine.h>
#include <openssl/sha.h>

namespace clusterkit {
namespace {

// These functions of OpenSSL use the CPU's SHA instructions, and no global state. Its EVP interface stops
// working at exit, while a Node in a global variable still runs. Poco::Crypto uses EVP, and its newer
// versions also activate providers for the whole program.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
class Sha256Engine final : public Poco::DigestEngine {
 public:
  static constexpr int BLOCK_SIZE = 64, DIGEST_SIZE = 32;  // HMACEngine needs these names.

  Sha256Engine() { SHA256_Init(&context_); }
  std::size_t digestLength() const override { return DIGEST_SIZE; }
  void reset() override { SHA256_Init(&context_); }
  const Digest& digest() override {
    digest_.resize(DIGEST_SIZE);
    SHA256_Final(digest_.data(), &context_);
    reset();
    return digest_;
  }

 private:
  void updateImpl(const void* bytes, std::size_t size) override { SHA256_Update(&context_, bytes, size); }

  SHA256_CTX context_{};
  Digest digest_;
};
#pragma GCC diagnostic pop

std::string digestWith(Poco::DigestEngine&& engine, std::string_view bytes) {
  engine.update(bytes.data(), bytes.size());
  const Poco::DigestEngine::Digest& digest = engine.digest();
  return {digest.begin(), digest.end()};
}

}  // namespace

std::string sha256(std::string_view bytes) { return digestWith(Sha256Engine(), bytes); }

std::string hmac(std::string key, std::string_view text) {
  return digestWith(Poco::HMACEngine<Sha256Engine>(key), text);
}

}  // namespace clusterkit
