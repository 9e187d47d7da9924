// The interface from the HTTP API to the part of a node that runs the checks of its services.
#pragma once

#include <optional>
#include <string>

#include "cluster/model/service_registry.hpp"
#include "facade/answer.hpp"

namespace clusterkit::facade {

// A CheckReport is what a service says about one of its TTL checks.
struct CheckReport : SetCheckStatuses::Change {
  std::uint64_t run = 0;  // It identifies the process that reports (ServiceRecord::runs), or is 0.
};

// ServiceApi is called on the threads of the HTTP server. It calls each callback exactly once, on any thread.
class ServiceApi {
 public:
  virtual ~ServiceApi() = default;
  // Returns why the checks of `service` could not run, as far as this node knows, or an empty string if they
  // can.
  virtual std::string refusalOf(const ServiceRecord& service) const = 0;
  // Records the status that a service reports for its TTL check. If the status differs from the previous one,
  // `done` is called only after the cluster has committed it. Fails with NotFound if this node has no such
  // check.
  virtual void reportCheck(CheckReport report, MonotonicTime deadline, Callback<CheckStatus> done) = 0;
  // Acts as reportCheck() for a check of another node. Fails with Unknown if
  // that node does not respond within a few seconds.
  virtual void forwardReport(NodeId node, CheckReport report, Callback<CheckStatus> done) = 0;
  // Returns the last report for a check, or nullopt if there was none. It may be newer than the replicated
  // state, which changes only with the status.
  virtual std::optional<SetCheckStatuses::Change> lastReport(const std::string& check) const = 0;
  // Logs that `check` is registered with placeholders in its URL, whose real values are unknown.
  virtual void warnOfHiddenTarget(const ServiceRecord& instance, const CheckSpec& check) = 0;
};

}  // namespace clusterkit::facade
