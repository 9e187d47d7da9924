// The reads of /v1/agent: this node, its services, and the checks that it runs.
#pragma once

#include <string>

#include "api/common/router.hpp"
#include "consul/wire/options.hpp"
#include "facade/leader_calls.hpp"
#include "facade/service_api.hpp"

namespace clusterkit::consul {

// Its routes run on the HTTP loop. `api` and `services` must outlive it.
class AgentHandler {
 public:
  AgentHandler(const facade::Cluster& api, facade::ServiceApi& services, Options options)
      : api_(api), services_(services), options_(std::move(options)) {}
  void addTo(http::Router& router);

 private:
  void self(http::Call& call) const;
  void members(http::Call& call) const;
  void listServices(http::Call& call) const;
  void showService(http::Call& call) const;
  void listChecks(http::Call& call) const;
  void healthByName(http::Call& call) const;
  void healthById(http::Call& call) const;

  const facade::Cluster& api_;
  facade::ServiceApi& services_;
  const Options options_;
};

}  // namespace clusterkit::consul
