// What nodes ask each other, at a node that has the cluster's secret: it answers only who proves to know the secret, and
// its answer proves as much.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/published.hpp"
#include "http/server/responder.hpp"
#include "join/peer_auth.hpp"

namespace clusterkit::http {

// Call::by of a GET that has proved the secret.
inline constexpr std::string_view kByNode = "node";

class PeerAuthFilter {
 public:
  // Who was turned away, and why. [any]
  using Refused = std::function<void(const Request& request, const std::string& reason)>;

  // `key`: random, for the challenges.
  PeerAuthFilter(std::string key, Refused refused)
      : challenges_(std::move(key)), refused_(std::move(refused)) {}

  // [any, one thread at a time] Counts from the next request on.
  void setSecrets(ClusterSecrets secrets);

  // [any] False: the request is answered. True, also when there is no secret: its handler may go on.
  bool admits(const Request& request, Responder& responder) const;
  bool hasSecret() const { return !secrets_.read()->empty(); }  // [any]

 private:
  Response challenge(std::string message) const;

  Published<ClusterSecrets> secrets_{std::make_unique<const ClusterSecrets>()};
  const Challenges challenges_;
  const Refused refused_;
};

}  // namespace clusterkit::http
