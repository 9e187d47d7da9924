// POST, GET /v1/sessions; GET, DELETE /v1/sessions/{id}; POST /v1/sessions/{id}/renew; POST /v1/locks/resume.
#pragma once

#include "api/common/router.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::http {

class SessionsHandler {
 public:
  explicit SessionsHandler(ClusterApi& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void create(Call& call) const;
  void list(Call& call) const;
  void show(Call& call) const;
  void renew(Call& call) const;
  void end(Call& call) const;
  void resumeLocks(Call& call) const;

  ClusterApi& api_;
};

}  // namespace clusterkit::http
