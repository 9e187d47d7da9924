// /v1/kv: keys and values, with locks.
#pragma once

#include "api/common/router.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::consul {

class KvHandler {
 public:
  explicit KvHandler(http::ClusterApi& api) : api_(api) {}
  void addTo(http::Router& router);

 private:
  void get(http::Call& call) const;
  void put(http::Call& call) const;
  void remove(http::Call& call) const;

  http::ClusterApi& api_;
};

}  // namespace clusterkit::consul
