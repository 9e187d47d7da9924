#include "base/sha256.hpp"

#include <openssl/sha.h>

namespace clusterkit {

// A node hashes every plugin file at its start. Poco::SHA2Engine is ten times slower than OpenSSL, which uses
// the CPU's SHA instructions. OpenSSL 3 prefers EVP, but its providers would cost every node 2 MB of memory.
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

std::string hmac(std::string key, std::string_view text) {
  constexpr std::size_t block = 64;
  if (key.size() > block) key = sha256(key);
  key.resize(block, '\0');
  std::string inner = key, outer = key;
  for (char& c : inner) c = static_cast<char>(c ^ 0x36);
  for (char& c : outer) c = static_cast<char>(c ^ 0x5c);
  return sha256(outer + sha256(inner.append(text)));
}

}  // namespace clusterkit
