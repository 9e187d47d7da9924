// Resolves a host to its IP addresses with the system's resolver (/etc/hosts, DNS).
#pragma once

#include <stdexcept>
#include <vector>

#include "net/address.hpp"
#include "net/socket.hpp"

namespace clusterkit::net {

class LookupError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Returns at least one address, without duplicates, the preferred one first (RFC 6724). For a name, it blocks
// as long as the name service takes. Throws LookupError if there is no address. [any]
std::vector<SocketAddress> lookUp(const Address& address);

// Returns true if `host` is an IP address, which needs no name service.
bool isIpAddress(const std::string& host);

}  // namespace clusterkit::net
