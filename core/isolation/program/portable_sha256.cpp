// Replaces base/sha256.cpp in clusterkit-sink and check-plugin, which then need no OpenSSL. A process loads
// only one library of each name, so the system's OpenSSL would keep a plugin from loading its own.
#include <Poco/SHA2Engine.h>

#include "base/sha256.hpp"

namespace clusterkit {

std::string sha256(std::string_view bytes) {
  Poco::SHA2Engine engine;
  engine.update(bytes.data(), bytes.size());
  const Poco::DigestEngine::Digest& digest = engine.digest();
  return {digest.begin(), digest.end()};
}

}  // namespace clusterkit
