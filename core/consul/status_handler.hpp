// /v1/status: who leads, and who votes.
#pragma once

#include "api/common/router.hpp"
#include "consul/wire/options.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

class StatusHandler {
 public:
  explicit StatusHandler(const facade::Cluster& api) : api_(api) {}
  void addTo(http::Router& router);

 private:
  const facade::Cluster& api_;
};

// "10.0.0.1:8080"; empty without a leader.
std::string leaderAddress(const facade::Cluster& api, const ClusterState& state);

}  // namespace clusterkit::consul
