// Lists the network interfaces of this machine, and classifies their addresses. Any thread may call the
// functions. Addresses are texts, and those of IPv6 have neither brackets nor a zone.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace clusterkit::net {

struct Interface {
  std::string name;
  std::vector<std::string> addresses;
  bool up = true;
  // These of the addresses come and go beside a lasting one: floating addresses such as 10.0.0.99/32 beside
  // 10.0.0.1/24, and temporary or deprecated IPv6 addresses.
  std::set<std::string> transient = {};
};

// Asks the kernel. Throws std::runtime_error if it refuses, as it may in a sandbox.
std::vector<Interface> listInterfaces();

// A Subnet is a plain value.
struct Subnet {
  std::string network;  // This is any address of the subnet.
  unsigned prefix = 0;

  bool has(const std::string& address) const;
};

// Parses a text such as "10.0.0.0/24" or "fd00::/64". Returns nothing for any other text.
std::optional<Subnet> parseSubnet(std::string_view text);

inline bool isIpv6Address(std::string_view address) { return address.find(':') != std::string_view::npos; }
bool isLinkLocal(const std::string& address);

}  // namespace clusterkit::net
