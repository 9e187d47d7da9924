// Describes the machine that reads a configuration, for ${system.nodeName} and ${system.address.…}.
// Any thread may call the functions. They keep no state.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "config/addresses/interfaces.hpp"
#include "net/address.hpp"

namespace clusterkit {

std::string systemHostName();
// Returns the IP addresses of all seeds, and blocks for at most five seconds. A name that does not resolve in
// that time is left out, because its machine may not exist yet.
std::set<std::string> resolveSeeds(const std::vector<Address>& seeds);

// The functions of a Machine are called only if a value depends on their result. Tests replace them.
struct Machine {
  std::function<std::string()> hostName = systemHostName;
  std::function<std::vector<Interface>()> interfaces = listInterfaces;
  std::function<std::set<std::string>(const std::vector<Address>&)> seedAddresses = resolveSeeds;
};

}  // namespace clusterkit
