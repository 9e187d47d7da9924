// The HTTP requests that nodes send to each other, outside the transport. If the cluster has a secret, a node
// proves that it knows the secret, and trusts only responses that prove the same.
#pragma once

#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/published.hpp"
#include "http/client/http_client.hpp"
#include "join/peer_auth.hpp"
#include "join/peer_status.hpp"

namespace clusterkit {

struct JoinAcceptance {
  ClusterId cluster;
  std::uint32_t nodes = 0;
  std::vector<Peer> members;   // The joining node must accept messages from these members.
  std::uint64_t log = 0;       // See Membership::log.
  bool needsSnapshot = false;  // See Membership::shifted.
};
struct JoinRefusal {
  enum class Kind { NoAnswer, Refused, Removed };  // Removed means that this member was removed permanently.
  Kind kind = Kind::NoAnswer;
  std::string reason;
};

// UntrustedPeer is thrown if the other side responds, but does not prove that it knows this node's secret.
struct UntrustedPeer : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// PeerStatusFailure says why an address gave no trustworthy status.
struct PeerStatusFailure {
  std::string reason;
  bool isUntrusted = false;     // Something responded, but the two sides do not share a secret.
  bool isNode = false;          // A ClusterKit node responded, but is overloaded or does not trust this one.
  bool mayBeOtherPort = false;  // The connection was accepted, but no HTTP response came.
};

// PeerReader sends GET requests to one node over one connection. It reuses its first challenge, so it is
// usable only for the ten seconds in which that is valid. Use it from one thread at a time.
class PeerReader {
 public:
  PeerReader(std::unique_ptr<http::HttpClient> client, http::ClusterSecrets secrets)
      : client_(std::move(client)), secrets_(std::move(secrets)) {}

  // Blocks until the response arrives. Throws ClientError if the request fails, and UntrustedPeer if the
  // response does not prove the secret.
  http::ClientAnswer get(const std::string& target, const http::ClientTimeouts& timeouts);

 private:
  std::unique_ptr<http::HttpClient> client_;
  http::ClusterSecrets secrets_;
  std::string challenge_;
};

// PeerClient is thread-safe. Each request blocks for a few seconds at most, and ends early when its `abort`
// switch is triggered.
class PeerClient {
 public:
  PeerClient(http::ClientAccess access, http::ClusterSecrets secrets);

  // Replaces the credentials, starting with the next request. Only one thread at a time may call it.
  void change(http::ClientAccess access, http::ClusterSecrets secrets);

  // Sends POST /join with `body`. Every failure is returned as a JoinRefusal. A node without a secret
  // sends the token in `tokenFile`, if that is set.
  std::variant<JoinAcceptance, JoinRefusal> askToJoin(const std::string& address, const std::string& body,
                                                      std::shared_ptr<const http::AbortSwitch> abort,
                                                      const std::string& tokenFile = {}) const;
  // Sends POST /join/grace for `node`. Returns why it has failed, or nothing.
  std::optional<std::string> extendGrace(const std::string& address, const NodeId& node,
                                         std::shared_ptr<const http::AbortSwitch> abort) const;
  // Requests the status of the node at `address`, and identifies this node to it as `asker`.
  std::variant<ScannedPeer, PeerStatusFailure> fetchStatus(
      const std::string& address, const Asker& asker, std::shared_ptr<const http::AbortSwitch> abort) const;
  // Creates a reader without connecting. Throws std::invalid_argument if `address` is malformed.
  PeerReader readerOf(const std::string& address, std::shared_ptr<const http::AbortSwitch> abort) const;

 private:
  struct Credentials {
    std::shared_ptr<const http::ClientAccess> access;
    http::ClusterSecrets secrets;
  };
  static std::unique_ptr<const Credentials> credentialsOf(http::ClientAccess access,
                                                          http::ClusterSecrets secrets);
  Credentials credentials() const { return *credentials_.read(); }

  Published<Credentials> credentials_;
};

}  // namespace clusterkit
