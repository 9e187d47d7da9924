// Decides which of a machine's addresses ${system.address.SELECTOR} means. The functions are pure.
// docs/reference/syntax.md states the rule for users.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "config/addresses/interfaces.hpp"
#include "options/section.hpp"

namespace clusterkit {

// The machine lacks an address that the configuration selects. The address may still be assigned, so the
// daemon exits with the code that means "try again".
class AddressMissing : public ConfigError {
 public:
  using ConfigError::ConfigError;
};

// Returns the addresses that match `selector`, which is the name of an interface or a subnet. Interfaces that
// are down never match, and neither do link-local IPv6 addresses or an interface's link-local IPv4 address.
//
// Throws AddressMissing if nothing matches, and ConfigError if the selector is malformed. The messages begin
// with `where`.
std::vector<AssignedAddress> matchingAddresses(const std::vector<Interface>& interfaces,
                                               std::string_view selector, const std::string& where);

// These are the addresses under which other machines know the node, or expect it.
struct KnownAddresses {
  std::set<std::string> former, seeds;
};

// Returns the best of `matching`, which must not be empty. IPv4 precedes IPv6. Within a family, a former
// address is preferred, then a seed's, then one that is not extra, and then the oldest.
const AssignedAddress& bestAddress(const std::vector<AssignedAddress>& matching, const KnownAddresses& known);

}  // namespace clusterkit
