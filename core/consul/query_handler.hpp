// /v1/query: stores, explains and executes prepared queries.
#pragma once

#include <string>
#include <utility>

#include "api/common/router.hpp"
#include "facade/leader_calls.hpp"

namespace clusterkit::consul {

// Its routes run on the HTTP loop. `api` must outlive it.
class QueryHandler {
 public:
  QueryHandler(const facade::Cluster& api, std::string datacenter)
      : api_(api), datacenter_(std::move(datacenter)) {}
  void addTo(http::Router& router);

 private:
  void set(http::Call& call) const;
  void remove(http::Call& call) const;
  void read(http::Call& call) const;
  void execute(http::Call& call, const std::string& name) const;

  const facade::Cluster& api_;
  const std::string datacenter_;
};

}  // namespace clusterkit::consul
