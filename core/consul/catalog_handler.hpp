// /v1/catalog and /v1/health: which nodes and services there are, and how they are.
#pragma once

#include <string>

#include "api/common/router.hpp"
#include "consul/reads.hpp"
#include "consul/wire/catalog.hpp"
#include "consul/wire/parameters.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// What a list is asked for: the last part of the path, and a filter.
struct Wanted {
  std::string name;
  NodeMeta nodeMeta;
  std::string near;  // this node comes first
};

class CatalogHandler {
 public:
  CatalogHandler(const facade::Cluster& api, std::string datacenter)
      : api_(api), datacenter_(std::move(datacenter)) {}
  void addTo(http::Router& router);

 private:
  using Write = std::function<void(JsonText&, const ClusterState&, const Wanted&)>;
  void addRead(http::Router& router, const char* pattern, LogIndex (*index)(const ClusterState&),
               Write write);
  void instances(http::Call& call,
                 void (CatalogHandler::*write)(JsonText&, const ClusterState&, const ServiceView&) const);
  void writeInstance(JsonText& json, const ClusterState& state, const ServiceView& instance) const;
  void writeHealth(JsonText& json, const ClusterState& state, const ServiceView& instance) const;
  void writeNodeWithServices(JsonText& json, const ClusterState& state, const std::string& name) const;

  const facade::Cluster& api_;
  const std::string datacenter_;
};

}  // namespace clusterkit::consul
