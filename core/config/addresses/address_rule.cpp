#include "config/addresses/address_rule.hpp"

#include <algorithm>
#include <optional>
#include <tuple>

#include "base/text.hpp"
#include "config/addresses/subnet.hpp"
#include "net/lookup.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxInterfaceName = 15, kMaxListedInterfaces = 32, kMaxListedAddresses = 8;

bool mayNameInterface(std::string_view text) {
  return !text.empty() && text.size() <= kMaxInterfaceName && text.find_first_of("/: \t\"'") == text.npos &&
         !net::isIpAddress(std::string(text));
}

// A link-local IPv6 address needs a zone, which other machines cannot use.
bool isUsable(const std::string& address) { return !isIpv6Address(address) || !isLinkLocal(address); }

// A subnet as wide as 0.0.0.0/0 does not mean loopback.
bool isInSubnet(const std::string& address, const Subnet& subnet) {
  return isUsable(address) && subnet.has(address) &&
         Address{address, 0}.isLoopback() == Address{subnet.network, 0}.isLoopback();
}

std::string joinedUpTo(std::vector<std::string> items, std::size_t limit) {
  if (items.size() <= limit) return joined(items);
  const std::size_t more = items.size() - limit;
  items.resize(limit);
  return joined(items) + " and " + std::to_string(more) + " more";
}

// Interfaces with addresses come first, because a container host has hundreds without any.
std::string describe(const std::vector<Interface>& interfaces) {
  std::vector<std::string> described, withoutAddress;
  for (const Interface& one : interfaces) {
    std::vector<std::string> usable;
    for (const AssignedAddress& address : one.addresses)
      if (isUsable(address.text)) usable.push_back(address.text);
    const std::string addresses = usable.empty() ? "no address" : joinedUpTo(usable, kMaxListedAddresses);
    (usable.empty() ? withoutAddress : described)
        .push_back(oneLine(one.name) + " (" + (one.up ? "" : "down, ") + addresses + ")");
  }
  described.insert(described.end(), withoutAddress.begin(), withoutAddress.end());
  return "interfaces: " + joinedUpTo(described, kMaxListedInterfaces);
}

}  // namespace

std::vector<AssignedAddress> matchingAddresses(const std::vector<Interface>& interfaces,
                                               std::string_view selector, const std::string& where) {
  const std::optional<Subnet> subnet = parseSubnet(selector);
  if (!subnet && !mayNameInterface(selector))
    throw ConfigError(where + ": " + inQuotes(selector) +
                      " is neither an interface nor a subnet; allowed: a name such as eth0, or a subnet such "
                      "as 10.0.0.0/24 or fd00::/64");
  std::vector<AssignedAddress> found;
  for (const Interface& one : interfaces)
    for (const AssignedAddress& address : one.addresses) {
      // An interface often has a link-local address while it still waits for DHCP.
      const bool matches =
          subnet ? isInSubnet(address.text, *subnet) : one.name == selector && !isLinkLocal(address.text);
      if (one.up && matches) found.push_back(address);
    }
  if (found.empty())
    throw AddressMissing(where + ": this machine has no address" +
                         (subnet ? " in the subnet " : " on the interface ") + inQuotes(selector) + "; " +
                         describe(interfaces));
  return found;
}

const AssignedAddress& bestAddress(const std::vector<AssignedAddress>& matching,
                                   const KnownAddresses& known) {
  return *std::ranges::min_element(matching, {}, [&known](const AssignedAddress& address) {
    return std::tuple(isIpv6Address(address.text), !known.former.contains(address.text),
                      !known.seeds.contains(address.text), address.isExtra, address.since);
  });
}

}  // namespace clusterkit
