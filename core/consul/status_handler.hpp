// /v1/status: who leads, and who votes.
#pragma once

#include "api/common/router.hpp"
#include "consul/wire/options.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::consul {

class StatusHandler {
 public:
  explicit StatusHandler(http::ClusterApi& api) : api_(api) {}
  void addTo(http::Router& router);

 private:
  http::ClusterApi& api_;
};

// "10.0.0.1:8080"; empty without a leader.
std::string leaderAddress(const http::ClusterApi& api, const ClusterState& state);

}  // namespace clusterkit::consul
