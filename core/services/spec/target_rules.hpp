// Restricts the hosts that checks may connect to. Without it, whoever registers a check could make the node
// connect anywhere. The class is pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/socket.hpp"

namespace clusterkit {

class TargetRules {
 public:
  // Each entry is a host name, an IP address, or a network such as 10.0.0.0/8. An empty list allows
  // everything except link-local addresses, where cloud metadata services return credentials. Throws
  // std::invalid_argument for any other entry.
  explicit TargetRules(const std::vector<std::string>& allowed = {});

  // Returns true if a check may connect to `address`. `host` is the name in the check's target, and `address`
  // is one of its addresses.
  bool allow(std::string_view host, const net::SocketAddress& address) const;

 private:
  struct Network {
    std::string bytes;  // The network's address has 4 or 16 bytes.
    unsigned prefix = 0;
    bool has(std::string_view address) const;
  };
  static std::optional<Network> parseNetwork(const std::string& text);

  std::vector<std::string> names_;
  std::vector<Network> networks_;
};

}  // namespace clusterkit
