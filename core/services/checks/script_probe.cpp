// Checks that run a program. The loop enforces the timeout, so a result arrives by then whatever the program
// does.
#include <system_error>
#include <utility>

#include "base/lifetime.hpp"
#include "os/waits.hpp"
#include "runtime/timer.hpp"
#include "services/checks/probe.hpp"
#include "services/spec/check_target.hpp"

namespace clusterkit {
namespace {

class ScriptProbe final : public CheckProbe {
 public:
  ScriptProbe(const ProbeTools& tools, const CheckSpec& check, Done done)
      : tools_(tools), check_(check), done_(std::move(done)) {
    waiting_.startAfter(pause_);
    timeout_.startAfter(check_.timeout);
  }
  ~ScriptProbe() override { letGo(); }

 private:
  void beginUnlessBlocked() {
    using namespace std::chrono_literals;
    const auto earlier = tools_.scripts.unfinished(check_);
    if (!earlier) return begin();
    inTheWay_ = earlier->process();
    pause_ = doubledPause(pause_, 0ms, 999ms) + 1ms;  // 1 ms, 3 ms, 7 ms, and so on up to 1 s
    waiting_.startAfter(pause_);
  }

  void begin() {
    try {
      run_ = tools_.scripts.start(check_, lifetime_.guard([this] {
        if (!done_) return;
        if (const auto result = run_->result()) end(*result);
      }));
    } catch (const std::system_error& error) {
      end(missedRun(shownTarget(check_) + ": " + error.what()));
    }
  }

  CheckResult resultAtTimeout() const {
    if (!run_ && inTheWay_ != 0)
      return failedRun("a process of the run before, in session " + std::to_string(inTheWay_) +
                       ", cannot be killed");
    if (!run_) return failedRun("the run before is still starting");
    if (auto result = run_->result()) return *std::move(result);
    return failedRun("still running after " + timeoutText(check_) + ": " + run_->said());
  }

  void letGo() {
    waiting_.cancel();
    timeout_.cancel();
    if (run_) run_->cancel();
  }

  void end(CheckResult result) {
    letGo();
    std::exchange(done_, nullptr)(std::move(result));
  }

  const ProbeTools tools_;
  const CheckSpec check_;
  Done done_;
  Duration pause_{};
  LoopTimer waiting_{tools_.loop, [this] { beginUnlessBlocked(); }};
  LoopTimer timeout_{tools_.loop, [this] { end(resultAtTimeout()); }};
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
