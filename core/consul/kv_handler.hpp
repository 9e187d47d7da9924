// /v1/kv: keys and values, with locks.
#pragma once

#include "api/common/router.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// Its routes run on the HTTP loop. `api` must outlive it.
class KvHandler {
 public:
  explicit KvHandler(const facade::Cluster& api) : api_(api) {}
  void addTo(http::Router& router);

 private:
  void get(http::Call& call) const;
  void put(http::Call& call) const;
  void remove(http::Call& call) const;

  const facade::Cluster& api_;
};

}  // namespace clusterkit::consul
