// What one run of a check sends to a server, and what it makes of the response. It knows no socket and no clock.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "net/address.hpp"
#include "services/checks/check_result.hpp"

namespace clusterkit {

struct CheckPeer {
  Address server;
  bool tls = false;
  std::string certificateName = {};  // empty: the host
  std::string_view protocol = {};    // for ALPN; refers to a literal
};

class CheckDialog {
 public:
  struct GoOn {};
  struct Reconnect {};  // to peer(), which may be another one now
  using Step = std::variant<GoOn, Reconnect, CheckResult>;

  virtual ~CheckDialog() = default;
  virtual CheckPeer peer() const = 0;
  virtual std::string takeBytesToSend() = 0;
  // `last`: the server has closed the connection. The step is not GoOn then.
  virtual Step take(std::string_view bytes, bool last) = 0;
  // The result, if the status is certain and only more output can follow.
  virtual std::optional<CheckResult> resultSoFar() const { return std::nullopt; }
};

}  // namespace clusterkit
