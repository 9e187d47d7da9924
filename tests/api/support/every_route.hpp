// All routes that a node has, in front of a FakeCluster: those of the Api, and those that the daemon adds.
#pragma once

#include "api/admin/reload_handler.hpp"
#include "api/admin/sinks_handler.hpp"
#include "api/api.hpp"
#include "api/data/services_handler.hpp"

namespace clusterkit::http::test {

class EveryRoute {
 public:
  explicit EveryRoute(ClusterApi& cluster,
                      std::shared_ptr<AccessControl> access = std::make_shared<AccessControl>())
      : api_(cluster, {}, IpFormat::Address, std::move(access)),
        sinks_(cluster, noSinks_),
        reload_(noReload_),
        services_(cluster, noChecks_) {
    sinks_.addTo(api_.router());
    reload_.addTo(api_.router());
    services_.addTo(api_.router());
  }

  Api& api() { return api_; }
  std::vector<const Route*> all() { return api_.router().routes(); }

 private:
  struct NoSinks : SinkApi {
    void listSinks(Callback<std::vector<SinkView>> done) override { done(std::vector<SinkView>{}); }
    void controlSink(std::string name, SinkControl, std::string, Callback<SinkView> done) override {
      done(Failure{FailureKind::NotFound, std::move(name)});
    }
  };
  struct NoReload : ReloadApi {
    void reload(std::string, Callback<ReloadView> done) override { done(ReloadView{}); }
  };

  struct NoChecks : ServiceApi {
    std::string refusalOf(const ServiceRecord&) const override { return {}; }
    void reportCheck(SetCheckStatuses::Change report, MonotonicTime, Callback<CheckStatus> done) override {
      done(Failure{FailureKind::NotFound, std::move(report.check)});
    }
    std::optional<SetCheckStatuses::Change> lastReport(const std::string&) const override {
      return std::nullopt;
    }
  };

  Api api_;
  NoSinks noSinks_;
  NoReload noReload_;
  NoChecks noChecks_;
  SinksHandler sinks_;
  ReloadHandler reload_;
  ServicesHandler services_;
};

inline std::string nameOf(const Route& route) {
  return std::string(http::nameOf(route.method)) + ' ' + route.pattern;
}

}  // namespace clusterkit::http::test
