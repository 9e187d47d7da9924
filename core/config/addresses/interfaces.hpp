// Lists the network interfaces of this machine with their addresses. Any thread may call the function.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace clusterkit {

struct AssignedAddress {
  std::string text;  // An IPv6 address has neither brackets nor a zone.
  // The address is secondary, temporary or deprecated, lies on a loopback interface, or is a static /32 or
  // /128. Most virtual IPs are of one of these kinds, but a machine's only address may be, too.
  bool isExtra = false;
  // This is the time of its assignment, in hundredths of a second since the machine started.
  std::uint32_t since = 0;
};

struct Interface {
  std::string name;
  // An address that has failed duplicate detection belongs to another machine, and is not listed.
  std::vector<AssignedAddress> addresses;
  bool up = true;
};

// Asks the kernel. Throws ConfigError if it refuses, as it may in a sandbox.
std::vector<Interface> listInterfaces();

}  // namespace clusterkit
