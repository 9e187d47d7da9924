// The writes of /v1/agent: registration of services and checks on this node, status reports, and maintenance
// mode.
#pragma once

#include <functional>
#include <string>

#include "api/common/router.hpp"
#include "consul/wire/ignored_fields.hpp"
#include "consul/wire/options.hpp"
#include "facade/leader_calls.hpp"
#include "facade/service_api.hpp"

namespace clusterkit::consul {

// Its routes run on the HTTP loop. `api` and `services` must outlive it.
class RegistrationHandler {
 public:
  RegistrationHandler(const facade::Cluster& api, facade::ServiceApi& services, const Options& options)
      : api_(api), services_(services), log_(options.onIgnoredFields) {}
  void addTo(http::Router& router);

 private:
  void registerService(http::Call& call) const;
  void deregisterService(http::Call& call) const;
  void registerCheck(http::Call& call) const;
  void deregisterCheck(http::Call& call) const;
  void updateCheck(http::Call& call) const;
  void report(http::Call& call, CheckStatus status, std::string output) const;
  void setMaintenance(http::Call& call, const std::string& service) const;
  void requireRunnable(const ServiceRecord& service) const;

  // edit() applies `change` to the current record, and retries if another write came in between. An empty
  // `service` selects the node's own record.
  using Edit = std::function<void(ServiceRecord&)>;
  void edit(http::Responder& responder, const facade::WriteOptions& options, const std::string& service,
            const Edit& change) const;

  const facade::Cluster& api_;
  facade::ServiceApi& services_;
  mutable IgnoredFieldsLog log_;
};

}  // namespace clusterkit::consul
