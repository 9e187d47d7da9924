#include "config/machine.hpp"

#include <Poco/Environment.h>

#include <algorithm>
#include <optional>
#include <set>
#include <stdexcept>

#include "base/text.hpp"
#include "net/lookup.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxInterfaceName = 15, kMaxListedInterfaces = 32, kMaxListedAddresses = 8;

bool mayNameInterface(std::string_view text) {
  return !text.empty() && text.size() <= kMaxInterfaceName && text.find_first_of("/: \t\"'") == text.npos &&
         !net::isIpAddress(std::string(text));
}

// A link-local IPv6 address needs a zone, which other machines cannot use.
bool isUsable(const std::string& address) {
  return !net::isIpv6Address(address) || !net::isLinkLocal(address);
}

std::set<std::string> addressesIn(const std::vector<net::Interface>& interfaces, const net::Subnet& subnet) {
  std::set<std::string> found;
  for (const net::Interface& one : interfaces)
    for (const std::string& address : one.addresses)
      if (one.up && isUsable(address) && subnet.has(address)) found.insert(address);
  return found;
}

std::set<std::string> addressesOf(const std::vector<net::Interface>& interfaces, std::string_view name) {
  const auto named = std::ranges::find(interfaces, name, &net::Interface::name);
  if (named == interfaces.end() || !named->up) return {};
  std::set<std::string> v4, v6;
  // An interface often has a link-local address while it still waits for DHCP.
  for (const std::string& address : named->addresses)
    if (!net::isLinkLocal(address)) (net::isIpv6Address(address) ? v6 : v4).insert(address);
  return v4.empty() ? v6 : v4;
}

std::set<std::string> preferLasting(const std::set<std::string>& found,
                                    const std::vector<net::Interface>& interfaces) {
  std::set<std::string> lasting = found;
  for (const net::Interface& one : interfaces)
    for (const std::string& address : one.transient) lasting.erase(address);
  return lasting.empty() ? found : lasting;
}

std::string joinedUpTo(std::vector<std::string> items, std::size_t limit) {
  if (items.size() <= limit) return joined(items);
  const std::size_t more = items.size() - limit;
  items.resize(limit);
  return joined(items) + " and " + std::to_string(more) + " more";
}

// Interfaces with addresses come first, because a container host has hundreds without any.
std::string describe(const std::vector<net::Interface>& interfaces) {
  std::vector<std::string> described, withoutAddress;
  for (const net::Interface& one : interfaces) {
    std::vector<std::string> usable = one.addresses;
    std::erase_if(usable, [](const std::string& text) { return !isUsable(text); });
    const std::string addresses = usable.empty() ? "no address" : joinedUpTo(usable, kMaxListedAddresses);
    (usable.empty() ? withoutAddress : described)
        .push_back(oneLine(one.name) + " (" + (one.up ? "" : "down, ") + addresses + ")");
  }
  described.insert(described.end(), withoutAddress.begin(), withoutAddress.end());
  return "interfaces: " + joinedUpTo(described, kMaxListedInterfaces);
}

}  // namespace

std::string systemHostName() { return Poco::Environment::nodeName(); }

std::vector<net::Interface> systemInterfaces() try {
  return net::listInterfaces();
} catch (const std::runtime_error& error) {
  throw ConfigError(oneLine(error.what()));
}

std::string selectAddress(const std::vector<net::Interface>& interfaces, std::string_view selector,
                          const std::string& where) {
  const std::optional<net::Subnet> subnet = net::parseSubnet(selector);
  if (!subnet && !mayNameInterface(selector))
    throw ConfigError(where + ": " + inQuotes(selector) +
                      " is neither an interface nor a subnet; allowed: a name such as eth0, or a subnet such "
                      "as 10.0.0.0/24 or fd00::/64");
  const std::set<std::string> found = preferLasting(
      subnet ? addressesIn(interfaces, *subnet) : addressesOf(interfaces, selector), interfaces);
  if (found.size() == 1) return *found.begin();
  const std::string place = (subnet ? " in the subnet " : " on the interface ") + inQuotes(selector) + "; ";
  if (found.empty())
    throw AddressMissing(where + ": this machine has no address" + place + describe(interfaces));
  throw ConfigError(where + ": this machine has " + std::to_string(found.size()) + " addresses" + place +
                    "allowed: a subnet or an interface with exactly one; " + describe(interfaces));
}

}  // namespace clusterkit
