// The protocol of one run of a check: what it sends to a server, and how it evaluates the response.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "net/address.hpp"
#include "services/checks/check_result.hpp"

namespace clusterkit {

// CheckPeer says where and how to connect.
struct CheckPeer {
  Address server;
  bool tls = false;
  std::string certificateName = {};  // The certificate must have this name. Empty means the host.
  std::string_view protocol = {};    // This is offered by ALPN. It must refer to a string literal.
};

// A CheckDialog uses no socket and no clock. Its caller connects to peer(), and moves the bytes.
class CheckDialog {
 public:
  struct GoOn {};
  struct Reconnect {};  // The caller must connect again to peer(), which may have changed.
  using Step = std::variant<GoOn, Reconnect, CheckResult>;

  virtual ~CheckDialog() = default;
  virtual CheckPeer peer() const = 0;
  // Returns the bytes that are waiting to be sent, and forgets them.
  virtual std::string takeBytesToSend() = 0;
  // Consumes received bytes. `last` means that the server has closed the connection; the result is then never
  // GoOn.
  virtual Step take(std::string_view bytes, bool last) = 0;
  // Returns the result if the status is certain and only more output can follow.
  virtual std::optional<CheckResult> resultSoFar() const { return std::nullopt; }
};

}  // namespace clusterkit
