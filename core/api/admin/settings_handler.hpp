// GET and PATCH of settings that belong to the cluster: /v1/cluster/settings, /v1/rebalance/settings.
#pragma once

#include "api/common/router.hpp"
#include "cluster/settings/settings_group.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::http {

class SettingsHandler {
 public:
  SettingsHandler(ClusterApi& api, const SettingsGroup& group) : api_(api), group_(group) {}
  void addTo(Router& router);

 private:
  void show(Call& call) const;
  void change(Call& call) const;
  Response answer(const ClusterState& state) const;

  ClusterApi& api_;
  const SettingsGroup& group_;
};

}  // namespace clusterkit::http
