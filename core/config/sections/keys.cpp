#include "config/sections/keys.hpp"

#include <algorithm>

namespace clusterkit {

bool isInstanceName(std::string_view name) {
  const auto allowed = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-'; };
  return !name.empty() && name.size() <= 32 && std::all_of(name.begin(), name.end(), allowed);
}

void checkName(const CheckedOptions& options, const char* key) {
  if (options.text(key).size() > kMaxName)
    throw options.fault(key, "is too long; allowed: at most 128 bytes");
}

Address readAddress(const CheckedOptions& options, const char* key) {
  const auto address = parseAddress(options.text(key));
  if (!address) throw options.fault(key, "is not an address; allowed: host:port, [IPv6]:port or :port");
  return *address;
}

Address readReachable(const CheckedOptions& options, const char* key) {
  const Address address = readAddress(options, key);
  if (address.isWildcard() || address.port == 0)
    throw options.fault(key,
                        "cannot be reached by others; allowed: a host and a port that they can connect to");
  return address;
}

}  // namespace clusterkit
