#include "clients/cpp/client/instance_id.hpp"

#include <Poco/Environment.h>
#include <Poco/MD5Engine.h>

#include "base/utf8.hpp"

namespace clusterkit {

std::string derivedInstanceId(const std::string& name, const std::string& address, std::uint64_t port) {
  constexpr std::size_t kMaxIdBytes = 128, kHashDigits = 16, kMaxNameBytesInShortId = 104;
  const bool isWildcard = address == "0.0.0.0" || address == "::" || address == "[::]";
  const std::string suffix = ":" + std::to_string(port);
  std::string whole = name + "@" + (isWildcard ? Poco::Environment::nodeName() : address) + suffix;
  if (whole.size() <= kMaxIdBytes) return whole;
  Poco::MD5Engine md5;
  md5.update(whole);
  const std::string hash = Poco::DigestEngine::digestToHex(md5.digest()).substr(0, kHashDigits);
  return cutUtf8(name, kMaxNameBytesInShortId) + "@" + hash + suffix;
}

}  // namespace clusterkit
