// /v1/session: sessions, which hold locks.
#pragma once

#include <string>

#include "api/common/router.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// Its routes run on the HTTP loop. `api` must outlive it.
class SessionHandler {
 public:
  explicit SessionHandler(const facade::Cluster& api) : api_(api) {}
  void addTo(http::Router& router);

 private:
  void create(http::Call& call) const;
  void renew(http::Call& call) const;
  void destroy(http::Call& call) const;

  const facade::Cluster& api_;
};

}  // namespace clusterkit::consul
