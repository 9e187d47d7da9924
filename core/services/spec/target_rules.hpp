// Restricts the hosts that checks may connect to. Without it, whoever registers a check could make the node
// connect anywhere. The class is pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/socket.hpp"

namespace clusterkit {

// Returns true if `address` is numeric, and a connection to it arrives at a loopback address. That includes
// 0.0.0.0, :: and the IPv4-mapped forms.
bool reachesLoopback(const std::string& address);

class TargetRules {
 public:
  // Each entry is a host name, an IP address, or a network such as 10.0.0.0/8. An empty list allows
  // everything except link-local addresses, where cloud metadata services return credentials. Throws
  // std::invalid_argument for any other entry.
  explicit TargetRules(const std::vector<std::string>& allowed = {});

  // Returns true if a check may connect to `address`. `host` is the name in the check's target, and `address`
  // is one of its addresses.
  bool allow(std::string_view host, const net::SocketAddress& address) const;
  // Decides the same for a check that was registered from another machine, and for a numeric address. An
  // empty list does not allow loopback to such a check.
  bool allowRemote(std::string_view host, const std::string& address) const;

 private:
  struct Network {
    std::string bytes;  // The network's address has 4 or 16 bytes.
    unsigned prefix = 0;
    bool has(std::string_view address) const;
  };
  static std::optional<Network> parseNetwork(const std::string& text);
  bool allowNumeric(std::string_view host, const std::string& address) const;
  bool isEmpty() const { return names_.empty() && networks_.empty(); }

  std::vector<std::string> names_;
  std::vector<Network> networks_;
};

}  // namespace clusterkit
