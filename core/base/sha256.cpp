#include "base/sha256.hpp"

#include <openssl/sha.h>

namespace clusterkit {

// A start hashes every plugin file. Not Poco::SHA2Engine, which is ten times slower than OpenSSL with the processor's
// instructions for it; not EVP, which OpenSSL 3 prefers and which costs every node 2 MB of memory for its providers.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
std::string sha256(std::string_view bytes) {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  SHA256_CTX sha;
  SHA256_Init(&sha);
  SHA256_Update(&sha, bytes.data(), bytes.size());
  SHA256_Final(reinterpret_cast<unsigned char*>(digest.data()), &sha);
  return digest;
}
#pragma GCC diagnostic pop

}  // namespace clusterkit
