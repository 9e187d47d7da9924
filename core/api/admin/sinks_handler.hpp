// The hook sinks of this node: GET /v1/sinks, GET /v1/sinks/{name}, POST .../pause, .../resume,
// .../replay?since=SEQ, .../reload.
#pragma once

#include "api/common/router.hpp"
#include "facade/sink_api.hpp"

namespace clusterkit::http {

class SinksHandler {
 public:
  SinksHandler(const ClusterApi& cluster, SinkApi& sinks) : cluster_(cluster), sinks_(sinks) {}
  void addTo(Router& router);

 private:
  void list(Call& call) const;
  void show(Call& call) const;
  void replay(Call& call) const;
  void control(Call& call, SinkControl control) const;

  const ClusterApi& cluster_;
  SinkApi& sinks_;
};

}  // namespace clusterkit::http
