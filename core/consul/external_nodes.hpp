// /v1/catalog/register and /v1/catalog/deregister: external nodes, which run no daemon. The client that
// registers such a node keeps its record up to date.
#pragma once

#include <string>

#include "api/common/router.hpp"
#include "consul/wire/ignored_fields.hpp"
#include "consul/wire/options.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// Its routes run on the HTTP loop. `api` must outlive it.
class ExternalNodes {
 public:
  ExternalNodes(const facade::Cluster& api, const Options& options)
      : api_(api), datacenter_(options.datacenter), log_(options.onIgnoredFields) {}
  void addTo(http::Router& router);

 private:
  void add(http::Call& call) const;
  void remove(http::Call& call) const;

  const facade::Cluster& api_;
  const std::string datacenter_;
  mutable IgnoredFieldsLog log_;
};

}  // namespace clusterkit::consul
