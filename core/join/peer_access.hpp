// Both directions of HTTP between nodes, authenticated by the cluster's secrets.
#pragma once

#include <chrono>
#include <utility>

#include "join/peer_auth_filter.hpp"
#include "join/peer_client.hpp"
#include "join/refused_nodes.hpp"
#include "os/random.hpp"

namespace clusterkit {

struct PeerAccess {
  // `log` must outlive the object. Any thread may use the members.
  PeerAccess(http::ClientAccess access, const http::ClusterSecrets& secrets, Log& log)
      : client(std::move(access), secrets),
        refused(log),
        filter(randomBytes(32), [this](const http::Request& request, const std::string& reason) {
          refused.note(request, reason, std::chrono::steady_clock::now());
        }) {
    filter.setSecrets(secrets);
  }

  // Replaces the credentials for both directions. Only one thread at a time may call it.
  void change(http::ClientAccess access, const http::ClusterSecrets& secrets) {
    client.change(std::move(access), secrets);
    filter.setSecrets(secrets);
  }

  PeerClient client;
  RefusedNodes refused;
  http::PeerAuthFilter filter;
};

}  // namespace clusterkit
