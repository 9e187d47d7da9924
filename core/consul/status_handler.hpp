// /v1/status: the leader and the voters.
#pragma once

#include "api/common/router.hpp"
#include "consul/wire/options.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// Its routes run on the HTTP loop. `api` must outlive it.
class StatusHandler {
 public:
  explicit StatusHandler(const facade::Cluster& api) : api_(api) {}
  void addTo(http::Router& router);

 private:
  const facade::Cluster& api_;
};

// Returns an address such as "10.0.0.1:8080", or an empty string if there is no leader.
std::string leaderAddress(const facade::Cluster& api, const ClusterState& state);

}  // namespace clusterkit::consul
