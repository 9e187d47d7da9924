// The server's side of the authentication between nodes (see peer_auth.hpp).
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/published.hpp"
#include "http/server/responder.hpp"
#include "join/peer_auth.hpp"

namespace clusterkit::http {

// This is the Call::by of a GET request that has proved knowledge of the secret.
inline constexpr std::string_view kByNode = "node";

// If the node has a secret, PeerAuthFilter admits only requests that prove knowledge of it, and adds the
// node's own proof to the response. Any thread may use it.
class PeerAuthFilter {
 public:
  // This is called for a request with no secret or a wrong one, on the thread that calls admits().
  using Refused = std::function<void(const Request& request, const std::string& reason)>;

  // `key` signs the challenges, and must be random.
  PeerAuthFilter(std::string key, Refused refused)
      : challenges_(std::move(key)), refused_(std::move(refused)) {}

  // Replaces the secrets, starting with the next request. Only one thread at a time may call it.
  void setSecrets(ClusterSecrets secrets);

  // Returns true if the handler may proceed, which it always may if there is no secret. Returns false after
  // responding with 401 and a new challenge.
  bool admits(const Request& request, Responder& responder) const;
  bool hasSecret() const { return !secrets_.read()->empty(); }

 private:
  Response challenge(std::string message) const;

  Published<ClusterSecrets> secrets_{std::make_unique<const ClusterSecrets>()};
  const Challenges challenges_;
  const Refused refused_;
};

}  // namespace clusterkit::http
