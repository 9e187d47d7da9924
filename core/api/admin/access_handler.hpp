// /v1/access and /v1/tokens: who may do what. A token's secret is in one answer only: that which makes the token.
#pragma once

#include "api/common/router.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::http {

class AccessHandler {
 public:
  explicit AccessHandler(ClusterApi& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void show(Call& call) const;
  void showSelf(Call& call) const;
  void set(Call& call, bool closed) const;
  void listTokens(Call& call) const;
  void showToken(Call& call) const;
  void createToken(Call& call) const;
  void revokeToken(Call& call) const;

  ClusterApi& api_;
};

}  // namespace clusterkit::http
