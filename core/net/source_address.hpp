// Asks the kernel from which address this machine connects to another one.
#pragma once

#include <optional>
#include <string>

namespace clusterkit::net {

// Returns the source address that a new connection to the IP address `target` would have. Returns nothing if
// `target` is no IP address, or if the machine has no route to it. The call sends no packet and does not
// block, and any thread may make it. Throws std::system_error if no socket can be opened.
std::optional<std::string> sourceAddressToward(const std::string& target);

}  // namespace clusterkit::net
