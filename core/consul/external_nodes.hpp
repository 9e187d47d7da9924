// /v1/catalog/register and deregister: nodes without a daemon. Whoever registers them keeps them true.
#pragma once

#include <string>

#include "api/common/router.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

class ExternalNodes {
 public:
  ExternalNodes(const facade::Cluster& api, std::string datacenter)
      : api_(api), datacenter_(std::move(datacenter)) {}
  void addTo(http::Router& router);

 private:
  void add(http::Call& call) const;
  void remove(http::Call& call) const;

  const facade::Cluster& api_;
  const std::string datacenter_;
};

}  // namespace clusterkit::consul
