// Who asks, and may they? Decided from the head of a request, before its body is read.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "api/common/backends.hpp"
#include "api/common/client_limits.hpp"
#include "api/common/router.hpp"

namespace clusterkit::http {

// The name in the token of a node's operator begins with this; no other token's does.
inline constexpr std::string_view kOperatorToken = "operator~";

// What Call::by begins with; the name follows.
inline constexpr std::string_view kByToken = "token ", kByCertificate = "certificate ",
                                  kByOperator = "operator of ";

// What the gates of all HTTP threads of a node have together. [any]
struct AccessControl {
  explicit AccessControl(ClientLimits::Notice limited = {}) : limits(std::move(limited)) {}

  // Whether another node asks, of a request that nodes may send (RequiredAccess::letsNodesIn).
  std::function<bool(const Request& head)> isNode = [](const Request& head) {
    return head.method == Method::post || head.headers.find(kAskerHeader) != nullptr;
  };
  bool wasClosed = false;  // before this start; counts until the node has a state
  // Who has this node's operator token may do everything here. Empty: there is none.
  std::string operatorName = {};  // "operator~node-1"
  std::string operatorHash = {};  // secretHash()
  ClientLimits limits;
};

// Of one HTTP thread. [loop]
class AccessGate {
 public:
  AccessGate(const StateReader& cluster, std::shared_ptr<AccessControl> control)
      : cluster_(cluster), control_(std::move(control)) {}

  // Throws RequestError: 401, 403, or 429.
  void check(const Route& route, const Request& head) const;
  // Another node asks: the cluster's secret decides, not a token (peer_auth_filter.hpp).
  bool isBetweenNodes(const Route& route, const Request& head) const {
    return route.need.letsNodesIn() && control_->isNode(head);
  }

  // Call::by of a request that check() has let pass.
  static std::string callerOf(const Route& route, const Request& request);

 private:
  struct Caller;
  void checkRule(const Route& route, const Request& head) const;
  Caller everybody(const ClusterState& state) const;
  Caller identify(const Request& head, const ClusterState& state) const;
  Caller ownerOf(std::string_view credentials, const Request& head, const ClusterState& state) const;

  const StateReader& cluster_;
  const std::shared_ptr<AccessControl> control_;
};

}  // namespace clusterkit::http
