// Which machines checks may ask. A check makes its node connect to where somebody else says. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "net/socket.hpp"

namespace clusterkit {

class TargetRules {
 public:
  // Each is a host name, an IP address, or a network such as 10.0.0.0/8; none: all but link-local addresses, under which
  // clouds answer with credentials. Throws std::invalid_argument for what is none of these.
  explicit TargetRules(const std::vector<std::string>& allowed = {});

  // `host` as the check names it, and one of its addresses.
  bool allow(std::string_view host, const net::SocketAddress& address) const;

 private:
  struct Network {
    std::string bytes;  // 4 or 16
    unsigned prefix = 0;
    bool has(std::string_view address) const;
  };
  static std::optional<Network> parseNetwork(const std::string& text);

  std::vector<std::string> names_;
  std::vector<Network> networks_;
};

}  // namespace clusterkit
