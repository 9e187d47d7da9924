// Parses subnets, and classifies IP addresses. The functions are pure. Addresses are texts, and those of IPv6
// have neither brackets nor a zone.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace clusterkit {

// A Subnet is a plain value.
struct Subnet {
  std::string network;  // This is any address of the subnet.
  unsigned prefix = 0;

  bool has(const std::string& address) const;
};

// Parses a text such as "10.0.0.0/24" or "fd00::/64". Returns nothing for any other text.
std::optional<Subnet> parseSubnet(std::string_view text);

inline bool isIpv6Address(std::string_view address) { return address.contains(':'); }
inline unsigned bitsOf(std::string_view address) { return isIpv6Address(address) ? 128 : 32; }
bool isLinkLocal(const std::string& address);

}  // namespace clusterkit
