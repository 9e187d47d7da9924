// The services that applications find by name. GET /v1/services, GET /v1/services/{name}, PUT and DELETE
// /v1/services/{name}/{id}, POST …/{id}/pass, warn and fail; GET /v1/prometheus-targets.
#pragma once

#include "api/common/router.hpp"
#include "facade/service_api.hpp"

namespace clusterkit::http {

class ServicesHandler {
 public:
  ServicesHandler(ClusterApi& cluster, ServiceApi& services) : cluster_(cluster), services_(services) {}
  void addTo(Router& router);

 private:
  void list(Call& call) const;
  void show(Call& call) const;
  void put(Call& call) const;
  void remove(Call& call) const;
  void report(Call& call, CheckStatus status) const;
  void prometheusTargets(Call& call) const;
  NodeId nodeIn(const std::optional<std::string>& asked) const;

  ClusterApi& cluster_;
  ServiceApi& services_;
};

}  // namespace clusterkit::http
