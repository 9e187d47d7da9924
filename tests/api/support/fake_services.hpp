// A ServiceApi that runs no checks. It applies each report to the FakeCluster at once.
#pragma once

#include "api/support/fake_cluster.hpp"
#include "facade/service_api.hpp"

namespace clusterkit::http::test {

class FakeServices : public ServiceApi {
 public:
  explicit FakeServices(FakeCluster& cluster) : cluster_(cluster) {}

  std::string refusal;  // refusalOf() returns this for every service.

  std::string refusalOf(const ServiceRecord&) const override { return refusal; }
  void reportCheck(CheckReport report, MonotonicTime, Callback<CheckStatus> done) override {
    cluster_.apply(SetCheckStatuses{cluster_.node().id, {report}});
    reports_[report.check] = report;
    done(report.status);
  }
  void forwardReport(NodeId node, CheckReport report, Callback<CheckStatus> done) override {
    cluster_.apply(SetCheckStatuses{node, {report}});
    done(report.status);
  }
  std::optional<SetCheckStatuses::Change> lastReport(const std::string& check) const override {
    const auto found = reports_.find(check);
    return found == reports_.end() ? std::nullopt : std::optional(found->second);
  }
  void warnOfHiddenTarget(const ServiceRecord&, const CheckSpec&) override {}

 private:
  FakeCluster& cluster_;
  std::map<std::string, SetCheckStatuses::Change> reports_;
};

}  // namespace clusterkit::http::test
