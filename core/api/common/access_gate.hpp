// Authenticates and authorizes a request from its head, before the body is read.
#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "api/common/backends.hpp"
#include "api/common/client_limits.hpp"
#include "api/common/router.hpp"

namespace clusterkit::http {

// The prefix of the name in a node's operator token. No other token's name has it.
inline constexpr std::string_view kOperatorToken = "operator~";

// The prefixes of Call::by. The name of the token, certificate or node follows.
inline constexpr std::string_view kByToken = "token ", kByCertificate = "certificate ",
                                  kByOperator = "operator of ";

// The settings and counters that the gates of all HTTP threads of a node share. The settings are fixed before
// a server starts; `limits` is thread-safe.
struct AccessControl {
  explicit AccessControl(ClientLimits::Notice limited = {}) : limits(std::move(limited)) {}

  // Tells whether a request comes from another node. It is only called for routes that nodes may use
  // (RequiredAccess::letsNodesIn).
  std::function<bool(const Request& head)> isNode = [](const Request& head) {
    return head.method == Method::post || head.headers.find(kAskerHeader) != nullptr;
  };
  // Whether authentication was enabled before this start. It applies until the node has a state.
  bool wasClosed = false;
  // The name and hash of this node's operator token, which has all permissions on this node. Both are empty
  // if there is no such token.
  std::string operatorName = {};  // such as "operator~node-1"
  std::string operatorHash = {};  // from secretHash()
  ClientLimits limits;
};

// Says whether this node's state has every write that was acknowledged before the request arrived.
enum class Freshness : std::uint8_t { Unknown, Current };
// AccessGate::check() throws this if only a newer state can decide. Call catchUpForAccess(), and check again.
struct UnconfirmedRefusal : std::exception {};

// Implements RequestHandler::catchUp() by a read barrier. If that fails, the response is 503.
void catchUpForAccess(const Cluster& cluster, Responder& responder);

// Checks the requests of one HTTP loop, on that loop. `cluster` must outlive the gate.
class AccessGate {
 public:
  AccessGate(const StateReader& cluster, std::shared_ptr<AccessControl> control)
      : cluster_(cluster), control_(std::move(control)) {}

  // Returns if the caller may use the route, and counts a write against the client's rate limit. Throws
  // RequestError with 401, 403 or 429, or with 503 while the permissions are not loaded yet.
  // With Freshness::Unknown it throws UnconfirmedRefusal instead if a newer state might accept the
  // credentials, and counts no failed login.
  void check(const Route& route, const Request& head, Freshness freshness = Freshness::Current) const;
  // Tells whether another node sent the request. The cluster's secret then authenticates it instead of a
  // token (peer_auth_filter.hpp).
  bool isBetweenNodes(const Route& route, const Request& head) const {
    return route.need.letsNodesIn() && control_->isNode(head);
  }

  // Returns the value of Call::by for a request that has passed check().
  static std::string callerOf(const Route& route, const Request& request);

 private:
  struct Caller;
  void checkRule(const Route& route, const Request& head, Freshness freshness) const;
  Caller everybody(const ClusterState& state) const;
  Caller identify(const Request& head, const ClusterState& state, Freshness freshness) const;
  Caller ownerOf(std::string_view credentials, const Request& head, const ClusterState& state,
                 Freshness freshness) const;

  const StateReader& cluster_;
  const std::shared_ptr<AccessControl> control_;
};

}  // namespace clusterkit::http
