// GET /v1/status: this node, its consensus and the hash of its state; GET /v1/plugins.
#pragma once

#include "api/common/router.hpp"
#include "base/json_text.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::http {

class StatusHandler {
 public:
  explicit StatusHandler(ClusterApi& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void status(Call& call) const;
  void plugins(Call& call) const;
  void writePlugins(JsonText& json) const;

  ClusterApi& api_;
};

}  // namespace clusterkit::http
