// How a node asks other nodes by HTTP, and how it lets them ask: both with the cluster's secrets. [any]
#pragma once

#include <chrono>
#include <utility>

#include "join/peer_auth_filter.hpp"
#include "join/peer_client.hpp"
#include "join/refused_nodes.hpp"
#include "os/random.hpp"

namespace clusterkit {

struct PeerAccess {
  // `log` outlives it.
  PeerAccess(http::ClientAccess access, const http::ClusterSecrets& secrets, Log& log)
      : client(std::move(access), secrets),
        refused(log),
        filter(randomBytes(32), [this](const http::Request& request, const std::string& reason) {
          refused.note(request, reason, std::chrono::steady_clock::now());
        }) {
    filter.setSecrets(secrets);
  }

  void change(http::ClientAccess access, const http::ClusterSecrets& secrets) {
    client.change(std::move(access), secrets);
    filter.setSecrets(secrets);
  }

  PeerClient client;
  RefusedNodes refused;
  http::PeerAuthFilter filter;
};

}  // namespace clusterkit
