// /v1/catalog/register and deregister: nodes without a daemon. Whoever registers them keeps them true.
#pragma once

#include <string>

#include "api/common/router.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::consul {

class ExternalNodes {
 public:
  ExternalNodes(http::ClusterApi& api, std::string datacenter)
      : api_(api), datacenter_(std::move(datacenter)) {}
  void addTo(http::Router& router);

 private:
  void add(http::Call& call) const;
  void remove(http::Call& call) const;

  http::ClusterApi& api_;
  const std::string datacenter_;
};

}  // namespace clusterkit::consul
