// Authenticates and authorizes a request from its head, before the body is read.
#pragma once

#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "api/access/token_uses.hpp"
#include "api/access/unknown_hosts.hpp"
#include "api/common/backends.hpp"
#include "api/common/client_limits.hpp"
#include "api/common/router.hpp"
#include "base/published.hpp"
#include "http/server/host_names.hpp"

namespace clusterkit::http {

// The prefix of the name in a node's operator token. No other token's name has it.
inline constexpr std::string_view kOperatorToken = "operator~";

// The prefixes of Call::by. The name of the token, certificate or node follows.
inline constexpr std::string_view kByToken = "token ", kByCertificate = "certificate ",
                                  kByOperator = "operator of ";

// AccessSettings holds what a reload may change.
struct AccessSettings {
  HostNames hosts = {};
  bool listsHosts = false;            // http.allowed_hosts is set, so `hosts` applies in every cluster.
  bool servesPlain = true;            // One of the ports serves HTTP without TLS.
  bool hasSecret = false;             // PeerAuthFilter authenticates joins.
  bool requiresCertificates = false;  // http.tls_clients is "required".
};

// Machine says whose address a client has. It is Unknown while the name of a member is being looked up.
enum class Machine : std::uint8_t { Member, Stranger, Unknown };

// The settings and counters that the gates of all HTTP threads of a node share. The functions and plain
// values are fixed before a server starts; the other members are thread-safe.
struct AccessControl {
  explicit AccessControl(ClientLimits::Notice limited = {}) : limits(std::move(limited)) {}

  // Tells whether a request comes from another node. It is only called for routes that nodes may use
  // (RequiredAccess::letsNodesIn).
  std::function<bool(const Request& head)> isNode = [](const Request& head) {
    return head.method == Method::post || head.headers.find(kAskerHeader) != nullptr;
  };
  // Classifies Request::remoteAddress. It is only called while the cluster is protected.
  std::function<Machine(std::string_view address)> machineOf = [](std::string_view) {
    return Machine::Stranger;
  };
  // This mode applies until the node has a state.
  AccessMode initialMode = AccessMode::Open;
  // The name and hash of this node's operator token, which has all permissions on this node. Both are empty
  // if there is no such token.
  std::string operatorName = {};  // such as "operator~node-1"
  std::string operatorHash = {};  // from secretHash()
  Published<AccessSettings> settings{std::make_unique<const AccessSettings>()};
  ClientLimits limits;
  TokenUses tokenUses;
  UnknownHosts unknownHosts;
};

// Returns the hash of the secret in the request's Authorization header, or an empty string if it has none.
std::string secretHashIn(const Request& head);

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

  // Returns true if the cluster is protected and limits this caller to discovery.
  bool isStranger(const Request& head) const;
  // Returns if the caller may add a member or change a member's key, and otherwise throws like check(). Call
  // it after PeerAuthFilter has admitted the request.
  void checkJoin(const Request& head) const;
  const AccessControl& control() const { return *control_; }

  // Returns the value of Call::by for a request that has passed check().
  static std::string callerOf(const Route& route, const Request& request);

 private:
  struct Caller;
  void checkRule(const Route& route, const Request& head, Freshness freshness) const;
  AccessMode modeOf(const ClusterState& state) const;
  Machine machineOf(const Request& head) const;
  void checkHost(const Route& route, const Request& head, const ClusterState& state) const;
  void checkProtection(const Route& route, const Request& head, const ClusterState& state,
                       Freshness freshness) const;
  Caller everybody(const ClusterState& state) const;
  Caller identify(const Request& head, const ClusterState& state, Freshness freshness) const;
  Caller ownerOf(std::string_view credentials, const Request& head, const ClusterState& state,
                 Freshness freshness) const;

  const StateReader& cluster_;
  const std::shared_ptr<AccessControl> control_;
};

}  // namespace clusterkit::http
