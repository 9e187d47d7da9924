// Describes the machine that reads a configuration, for ${system.nodeName} and ${system.address.…}.
// Any thread may call the functions. They keep no state.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "net/interfaces.hpp"
#include "options/section.hpp"

namespace clusterkit {

// Both ask the operating system. The second throws ConfigError if the interfaces cannot be listed.
std::string systemHostName();
std::vector<net::Interface> systemInterfaces();

// The functions of a Machine are called only if a value uses their result. Tests replace them.
struct Machine {
  std::function<std::string()> hostName = systemHostName;
  std::function<std::vector<net::Interface>()> interfaces = systemInterfaces;
};

// The machine lacks an address that the configuration selects. The address may still be assigned, so the
// daemon exits with the code that means "try again".
class AddressMissing : public ConfigError {
 public:
  using ConfigError::ConfigError;
};

// Returns the one address that `selector` means, which is the name of an interface or a subnet. An interface
// stands for its IPv4 address, and for its IPv6 address only if it has no IPv4 address. Interfaces that are
// down never match, and neither do link-local IPv6 addresses or an interface's link-local IPv4 address. A
// transient address matches only if no other one does.
//
// The function is pure. It throws AddressMissing if nothing matches, and ConfigError if several addresses
// match or the selector is malformed. The messages begin with `where`.
std::string selectAddress(const std::vector<net::Interface>& interfaces, std::string_view selector,
                          const std::string& where);

}  // namespace clusterkit
