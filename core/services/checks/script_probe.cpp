// Checks that run a program. The loop only keeps the time: the result comes at the timeout, whatever the program does.
#include <algorithm>
#include <system_error>
#include <utility>

#include "base/lifetime.hpp"
#include "services/checks/probe.hpp"

namespace clusterkit {
namespace {

class ScriptProbe final : public CheckProbe {
 public:
  ScriptProbe(const ProbeTools& tools, const CheckSpec& check, Done done)
      : tools_(tools), check_(check), done_(std::move(done)) {
    beginAfter(Duration{});
    timer_ = tools_.loop.timerAfter(check_.timeout, [this] { end(resultAtTimeout()); });
  }
  ~ScriptProbe() override { letGo(); }

 private:
  void beginAfter(Duration pause) {
    waiting_ = tools_.loop.timerAfter(pause, [this, pause] {
      using namespace std::chrono_literals;
      const auto earlier = tools_.scripts.unfinished(check_);
      if (!earlier) return begin();
      inTheWay_ = earlier->process();
      beginAfter(std::min<Duration>(2 * pause + 1ms, 1s));
    });
  }

  void begin() {
    try {
      run_ = tools_.scripts.start(check_, [this, alive = lifetime_.watch()] {
        if (alive.expired() || !done_) return;
        if (const auto result = run_->result()) end(*result);
      });
    } catch (const std::system_error& error) {
      end(missedRun(check_.target + ": " + error.what()));
    }
  }

  CheckResult resultAtTimeout() const {
    if (!run_ && inTheWay_ != 0)
      return failedRun("a process of the run before, in session " + std::to_string(inTheWay_) +
                       ", cannot be killed");
    if (!run_) return failedRun("the run before is still starting");
    return run_->result().value_or(
        failedRun("still running after " + timeoutText(check_) + ": " + run_->said()));
  }

  void letGo() {
    tools_.loop.cancel(waiting_);
    tools_.loop.cancel(timer_);
    if (run_) run_->cancel();
  }

  void end(CheckResult result) {
    letGo();
    std::exchange(done_, nullptr)(std::move(result));
  }

  const ProbeTools tools_;
  const CheckSpec check_;
  Done done_;
  TimerId waiting_, timer_;
  pid_t inTheWay_ = 0;
  std::shared_ptr<ScriptRun> run_;
  Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<CheckProbe> startScriptProbe(const ProbeTools& tools, const CheckSpec& check,
                                             CheckProbe::Done done) {
  return std::make_unique<ScriptProbe>(tools, check, std::move(done));
}

}  // namespace clusterkit
