// The backends of the API: a FakeCluster, and a node without running checks, sinks or a configuration.
#pragma once

#include "api/support/fake_programs.hpp"
#include "api/support/fake_services.hpp"

namespace clusterkit::http::test {

class FakeBackends {
 public:
  explicit FakeBackends(FakeCluster& cluster)
      : services(cluster), programs(cluster), all_{cluster, services, noSinks_, noReload_, programs} {}
  operator const Backends&() const { return all_; }

  FakeServices services;
  FakePrograms programs;

 private:
  struct NoSinks : SinkApi {
    void listSinks(Callback<std::vector<SinkView>> done) override { done(std::vector<SinkView>{}); }
    void controlSink(std::string name, SinkControl, std::string, Callback<SinkView> done) override {
      done(Failure{FailureKind::NotFound, std::move(name)});
    }
    void listDeadLetters(std::string name, std::uint64_t, std::uint64_t,
                         Callback<DeadLetterPage> done) override {
      done(Failure{FailureKind::NotFound, std::move(name)});
    }
    void listMergedLetters(facade::LetterRange range, std::uint64_t,
                           Callback<facade::MergedLetters> done) override {
      done(Failure{FailureKind::NotFound, std::move(range.sink)});
    }
    void resendLetters(facade::ResendRequest request, Callback<facade::ResendReport> done) override {
      done(Failure{FailureKind::NotFound, std::move(request.range.sink)});
    }
    void listMissingSinks(Callback<std::vector<MissingSink>> done) override {
      done(std::vector<MissingSink>{});
    }
    void retireSink(std::string name, std::string, Callback<RetiredSink> done) override {
      done(Failure{FailureKind::NotFound, std::move(name)});
    }
  };
  struct NoReload : ReloadApi {
    void reload(std::string, Callback<ReloadView> done) override { done(ReloadView{}); }
  };

  NoSinks noSinks_;
  NoReload noReload_;
  const Backends all_;
};

}  // namespace clusterkit::http::test
