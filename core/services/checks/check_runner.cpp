#include "services/checks/check_runner.hpp"

#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kPrecision =
    std::chrono::milliseconds(5);  // checks that are due together are started together

}  // namespace

CheckRunner::CheckRunner(EventLoop& loop, const CheckRules& rules, std::function<void()> news)
    : loop_(loop), news_(std::move(news)), names_(loop) {
  limit(rules);
}

CheckRunner::~CheckRunner() {
  if (timer_) loop_.cancel(timer_);
}

void CheckRunner::limit(const CheckRules& rules) {
  rules_ = rules;
  targets_ = std::make_shared<const TargetRules>(rules.targets);
}

void CheckRunner::put(const CheckSchedule::Known& check) {
  schedule_.put(check, loop_.now(), loop_.random64());
  look();
}

void CheckRunner::remove(const std::string& check) {
  schedule_.remove(check);
  probes_.erase(check);
}

bool CheckRunner::report(const std::string& check, CheckResult result) {
  const bool known = schedule_.report(check, std::move(result), loop_.now());
  look();
  return known;
}

// Once at the end of a turn, whatever has happened in it.
void CheckRunner::look() {
  if (std::exchange(looking_, true)) return;
  loop_.atTurnEnd([this, alive = lifetime_.watch()] {
    if (alive.expired()) return;
    looking_ = false;
    for (const CheckSchedule::Run& run : schedule_.start(loop_.now())) start(run);
    if (timer_) loop_.cancel(std::exchange(timer_, {}));
    if (const auto next = schedule_.nextWake())
      timer_ = loop_.timerAt(std::max(*next, loop_.now() + kPrecision), [this] {
        timer_ = {};
        look();
      });
    news_();
  });
}

void CheckRunner::start(const CheckSchedule::Run& run) {
  const auto done = [this, run](CheckResult result) {
    // Destroyed in a turn of its own: it is the probe that calls.
    if (const auto probe = probes_.find(run.check); probe != probes_.end())
      loop_.post([ended = std::shared_ptr<CheckProbe>(std::move(probe->second))] {});
    probes_.erase(run.check);
    schedule_.finish(run, std::move(result), loop_.now());
    look();
  };
  if (std::string refusal = refusalOf(run.spec, run.configured, rules_); !refusal.empty()) {
    schedule_.finish(run, {CheckStatus::Critical, checkOutput(refusal)}, loop_.now());
    return;
  }
  const ProbeTools tools{loop_, *loop_.descriptors(), names_, targets_, rules_.authorities};
  probes_[run.check] = run.spec.kind == CheckKind::Script ? startScriptProbe(tools, run.spec, done)
                                                          : startSocketProbe(tools, run.spec, done);
}

}  // namespace clusterkit
