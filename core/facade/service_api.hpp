// What the HTTP API needs of the part of a node that runs the checks of its services. Called on the threads of the HTTP
// server, answers on any thread, exactly once.
#pragma once

#include <optional>
#include <string>

#include "cluster/model/service_registry.hpp"
#include "facade/answer.hpp"

namespace clusterkit::facade {

class ServiceApi {
 public:
  virtual ~ServiceApi() = default;
  // Why the checks of such a service could not run, as far as this node knows; empty: they can.
  virtual std::string refusalOf(const ServiceRecord& service) const = 0;
  // What a service says of itself by a check with a time to live. Another status than before is known to the cluster when it
  // answers. NotFound: this node has no such check.
  virtual void reportCheck(SetCheckStatuses::Change report, MonotonicTime deadline,
                           Callback<CheckStatus> done) = 0;
  // The last report of this check, of which the cluster is told only with another status. None: no report
  // has come.
  virtual std::optional<SetCheckStatuses::Change> lastReport(const std::string& check) const = 0;
};

}  // namespace clusterkit::facade
