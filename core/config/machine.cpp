#include "config/machine.hpp"

#include <Poco/Environment.h>
#include <Poco/Exception.h>
#include <Poco/Net/IPAddress.h>
#include <Poco/Net/NetworkInterface.h>
#include <Poco/NumberParser.h>

#include <algorithm>
#include <optional>
#include <set>

#include "base/text.hpp"
#include "net/lookup.hpp"

namespace clusterkit {
namespace {

using Poco::Net::IPAddress;

constexpr std::size_t kMaxInterfaceName = 15, kMaxListedInterfaces = 32, kMaxListedAddresses = 8;

// Poco's own parser also accepts forms such as "10.1", and does not parse "0.0.0.0" and "::".
IPAddress parsedAddress(const std::string& text) {
  IPAddress address;
  if (IPAddress::tryParse(text, address) && !address.isWildcard()) return address;
  return IPAddress(text.find(':') == std::string::npos ? IPAddress::IPv4 : IPAddress::IPv6);
}

struct Subnet {
  IPAddress network, mask;

  bool has(const IPAddress& address) const {
    return address.family() == network.family() && (address & mask) == (network & mask);
  }
};

std::optional<Subnet> parseSubnet(std::string_view text) {
  const std::size_t slash = text.find('/');
  const std::string host(text.substr(0, slash));
  unsigned prefix = 0;
  if (slash == std::string_view::npos || !net::isIpAddress(host) ||
      !Poco::NumberParser::tryParseUnsigned(std::string(text.substr(slash + 1)), prefix))
    return std::nullopt;
  const IPAddress network = parsedAddress(host);
  if (prefix > network.length() * 8) return std::nullopt;
  return Subnet{network, IPAddress(prefix, network.family())};
}

bool mayNameInterface(std::string_view text) {
  return !text.empty() && text.size() <= kMaxInterfaceName && text.find_first_of("/: \t\"'") == text.npos &&
         !net::isIpAddress(std::string(text));
}

// A link-local IPv6 address needs a zone, which other machines cannot use.
bool isUsable(const IPAddress& address) {
  return address.family() == IPAddress::IPv4 || !address.isLinkLocal();
}

std::set<std::string> addressesIn(const std::vector<NetworkInterface>& interfaces, const Subnet& subnet) {
  std::set<std::string> found;
  for (const NetworkInterface& one : interfaces)
    for (const std::string& text : one.addresses)
      if (const IPAddress address = parsedAddress(text); one.up && isUsable(address) && subnet.has(address))
        found.insert(text);
  return found;
}

std::set<std::string> addressesOf(const std::vector<NetworkInterface>& interfaces, std::string_view name) {
  const auto named = std::ranges::find(interfaces, name, &NetworkInterface::name);
  if (named == interfaces.end() || !named->up) return {};
  std::set<std::string> v4, v6;
  // An interface often has a link-local address while it still waits for DHCP.
  for (const std::string& text : named->addresses)
    if (const IPAddress address = parsedAddress(text); !address.isLinkLocal())
      (address.family() == IPAddress::IPv4 ? v4 : v6).insert(text);
  return v4.empty() ? v6 : v4;
}

std::string joinedUpTo(std::vector<std::string> items, std::size_t limit) {
  if (items.size() <= limit) return joined(items);
  const std::size_t more = items.size() - limit;
  items.resize(limit);
  return joined(items) + " and " + std::to_string(more) + " more";
}

// Interfaces with addresses come first, because a container host has hundreds without any.
std::string describe(const std::vector<NetworkInterface>& interfaces) {
  std::vector<std::string> described, withoutAddress;
  for (const NetworkInterface& one : interfaces) {
    std::vector<std::string> usable = one.addresses;
    std::erase_if(usable, [](const std::string& text) { return !isUsable(parsedAddress(text)); });
    const std::string addresses = usable.empty() ? "no address" : joinedUpTo(usable, kMaxListedAddresses);
    (usable.empty() ? withoutAddress : described)
        .push_back(oneLine(one.name) + " (" + (one.up ? "" : "down, ") + addresses + ")");
  }
  described.insert(described.end(), withoutAddress.begin(), withoutAddress.end());
  return "interfaces: " + joinedUpTo(described, kMaxListedInterfaces);
}

}  // namespace

std::string systemHostName() { return Poco::Environment::nodeName(); }

std::vector<NetworkInterface> systemInterfaces() try {
  std::vector<NetworkInterface> all;
  for (const auto& [index, one] : Poco::Net::NetworkInterface::map(/*ipOnly=*/false, /*upOnly=*/false)) {
    NetworkInterface& listed = all.emplace_back(NetworkInterface{one.name(), {}, one.isUp()});
    for (const auto& entry : one.addressList()) {
      const std::string text = entry.get<Poco::Net::NetworkInterface::IP_ADDRESS>().toString();
      listed.addresses.push_back(text.substr(0, text.find('%')));
    }
  }
  return all;
} catch (const Poco::Exception& error) {
  throw ConfigError("the network interfaces cannot be listed: " + oneLine(error.displayText()));
}

std::string selectAddress(const std::vector<NetworkInterface>& interfaces, std::string_view selector,
                          const std::string& where) {
  const std::optional<Subnet> subnet = parseSubnet(selector);
  if (!subnet && !mayNameInterface(selector))
    throw ConfigError(where + ": " + inQuotes(selector) +
                      " is neither an interface nor a subnet; allowed: a name such as eth0, or a subnet such "
                      "as 10.0.0.0/24 or fd00::/64");
  const std::set<std::string> found =
      subnet ? addressesIn(interfaces, *subnet) : addressesOf(interfaces, selector);
  if (found.size() == 1) return *found.begin();
  const std::string place = (subnet ? " in the subnet " : " on the interface ") + inQuotes(selector) + "; ";
  if (found.empty())
    throw AddressMissing(where + ": this machine has no address" + place + describe(interfaces));
  throw ConfigError(where + ": this machine has " + std::to_string(found.size()) + " addresses" + place +
                    "allowed: a subnet or an interface with exactly one; " + describe(interfaces));
}

}  // namespace clusterkit
