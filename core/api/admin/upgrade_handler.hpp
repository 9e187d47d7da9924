// GET /v1/upgrade: which nodes have to be upgraded before the cluster uses what is new; POST
// /v1/upgrade/finish.
#pragma once

#include "api/common/router.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::http {

class UpgradeHandler {
 public:
  explicit UpgradeHandler(ClusterApi& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void show(Call& call) const;
  void finish(Call& call) const;

  ClusterApi& api_;
};

}  // namespace clusterkit::http
