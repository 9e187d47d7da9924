// A CheckRunner on a real loop, with real sockets and processes.
#pragma once

#include <gmock/gmock.h>

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "runtime/thread_loop.hpp"
#include "services/checks/check_runner.hpp"
#include "support/eventually.hpp"

namespace clusterkit::test {

class Checks : public testing::Test {
 protected:
  struct Warnings final : Log {
    bool enabled(LogLevel) const override { return true; }
    void write(LogLevel, std::string_view event, Fields) override {
      delays += event == "checks_delayed" ? 1 : 0;
    }
    std::atomic<int> delays{0};
  };

  ~Checks() override { stop(); }

  static CheckSpec check(CheckKind kind, std::string target, Duration timeout = 30s) {
    CheckSpec spec;
    spec.id = "x";
    spec.kind = kind;
    spec.target = std::move(target);
    spec.interval = 10ms;
    spec.timeout = timeout;
    return spec;
  }
  static CheckSpec shell(const std::string& script, Duration timeout = 30s) {
    CheckSpec spec = check(CheckKind::Script, "/bin/sh", timeout);
    spec.arguments = {"-c", script};
    return spec;
  }

  // Adds a check. `before` is the status that the replicated state is assumed to have.
  void put(const CheckSpec& spec, CheckStatus before = CheckStatus::Passing, bool configured = true) {
    loop_.call([&] {
      if (!runner_) runner_ = std::make_unique<CheckRunner>(loop_.loop(), log_, [] {});
      runner_->limit(rules_, 0);
      runner_->put({"web", std::make_shared<CheckSpec>(spec), before, configured});
    });
  }
  // Returns the check's last result, if its status differs from the replicated one.
  std::optional<CheckResult> news(const std::string& id = "x") {
    std::optional<CheckResult> found;
    loop_.call([&] {
      for (CheckChange& change : runner_->schedule().changes(runner_->schedule().size()))
        if (change.check == id) found = std::move(change.result);
    });
    return found;
  }
  CheckResult awaitNews(const std::string& id = "x") {
    std::optional<CheckResult> found;
    EXPECT_TRUE(eventually([&] { return (found = news(id)).has_value(); })) << id;
    return found.value_or(CheckResult{});
  }
  void stop() {
    loop_.call([this] { runner_.reset(); });
  }

  CheckResult run(const CheckSpec& spec, CheckStatus before = CheckStatus::Passing, bool configured = true) {
    put(spec, before, configured);
    CheckResult result = awaitNews();
    stop();
    return result;
  }
  CheckResult runWell(const CheckSpec& spec) { return run(spec, CheckStatus::Critical); }

  CheckRules rules_{.scripts = true};
  Warnings log_;
  RunningLoop loop_;
  std::unique_ptr<CheckRunner> runner_;
};

}  // namespace clusterkit::test
