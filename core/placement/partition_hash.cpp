#include "placement/partition_hash.hpp"

#include <Poco/MD5Engine.h>

namespace clusterkit {

// MD5 only spreads keys here. This engine does not use OpenSSL, which refuses MD5 in FIPS mode.
std::uint32_t partitionHash(std::string_view bytes) noexcept {
  Poco::MD5Engine md5;
  if (!bytes.empty()) md5.update(bytes.data(), bytes.size());
  const Poco::DigestEngine::Digest& digest = md5.digest();
  return std::uint32_t{digest[0]} << 24 | std::uint32_t{digest[1]} << 16 | std::uint32_t{digest[2]} << 8 |
         std::uint32_t{digest[3]};
}

}  // namespace clusterkit
