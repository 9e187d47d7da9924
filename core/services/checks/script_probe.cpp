// Checks that run a program: without a shell, in a session of its own, with nothing inherited. What is left of its processes
// when it ends, or when its time is up, is killed.
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>
#include <utility>

#include "base/lifetime.hpp"
#include "os/exit_status.hpp"
#include "os/pipe.hpp"
#include "os/spawn.hpp"
#include "services/checks/probe.hpp"

namespace clusterkit {
namespace {

void require(int error, const char* what) {
  if (error != 0) throw std::system_error(error, std::generic_category(), what);
}

std::vector<std::string> environmentOf(const CheckSpec& check) {
  const char* home = std::getenv("HOME");
  return {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
          std::string("HOME=") + (home != nullptr ? home : "/"), "LANG=C.UTF-8",
          "CLUSTERKIT_CHECK=" + check.id};
}

class ScriptProbe final : public CheckProbe {
 public:
  ScriptProbe(const ProbeTools& tools, const CheckSpec& check, Done done)
      : tools_(tools), check_(check), done_(std::move(done)) {
    tools_.loop.post([this, alive = lifetime_.watch()] {
      if (!alive.expired()) begin();
    });
  }
  ~ScriptProbe() override {
    if (timer_) tools_.loop.cancel(timer_);
    if (process_ != 0) reap();
    tools_.descriptors.unwatch(output_.get());
  }

 private:
  void begin() {
    try {
      start();
    } catch (const std::system_error& error) {
      end({CheckStatus::Critical, checkOutput(check_.target + ": " + error.what())});
    }
  }

  void start() {
    Pipe pipe = makePipe();
    setNonBlocking(pipe.read);
    output_ = std::move(pipe.read);
    const std::vector<int> streams = {SpawnPlan::kNoInput, pipe.write.get(), pipe.write.get()};
    require(SpawnPlan({check_.target, check_.arguments, environmentOf(check_), streams}).spawn(process_),
            "cannot run it");
    ended_ = openPidfd(process_);
    if (!ended_.open()) require(errno, "pidfd_open");
    if (!tools_.descriptors.watch(ended_.get(), [this] { hasEnded(); }) ||
        !tools_.descriptors.watch(output_.get(), [this] { read(); }))
      require(errno, "epoll_ctl");
    timer_ = tools_.loop.timerAfter(check_.timeout, [this] {
      timer_ = {};
      read();
      const auto limit = std::chrono::duration_cast<std::chrono::milliseconds>(check_.timeout).count();
      end({CheckStatus::Critical,
           checkOutput("still running after " + std::to_string(limit) + " ms: " + said_)});
    });
  }

  // What is more than a result can hold is read and dropped, so that the program can go on.
  void read() {
    char bytes[kMaxCheckOutput];
    const ssize_t size = ::read(output_.get(), bytes, sizeof bytes);
    if (size > 0)
      said_.append(bytes, std::min(static_cast<std::size_t>(size), kMaxCheckOutput - said_.size()));
    if (size == 0) tools_.descriptors.unwatch(output_.get());
  }

  void hasEnded() {
    read();
    const ExitStatus status = reap();
    if (status.kind != ExitStatus::Kind::code)
      return end(
          {CheckStatus::Critical, checkOutput(describe(status) + (said_.empty() ? "" : ": " + said_))});
    const CheckStatus meaning = status.number == 0   ? CheckStatus::Passing
                                : status.number == 1 ? CheckStatus::Warning
                                                     : CheckStatus::Critical;
    end({meaning, checkOutput(said_.empty() ? describe(status) : said_)});
  }

  ExitStatus reap() {
    tools_.descriptors.unwatch(ended_.get());
    signalGroup(process_, SIGKILL);
    siginfo_t info{};
    const bool found = ::waitid(P_PID, static_cast<id_t>(std::exchange(process_, 0)), &info, WEXITED) == 0;
    return found ? statusOf(info) : ExitStatus{};
  }

  void end(CheckResult result) {
    if (process_ != 0) reap();
    const Done done = std::exchange(done_, nullptr);
    if (done) done(std::move(result));  // this probe may be gone now
  }

  const ProbeTools tools_;
  const CheckSpec check_;
  Done done_;
  pid_t process_ = 0;
  OwnedDescriptor output_, ended_;
  std::string said_;
  TimerId timer_;
  Lifetime lifetime_;
};

}  // namespace

std::unique_ptr<CheckProbe> startScriptProbe(const ProbeTools& tools, const CheckSpec& check,
                                             CheckProbe::Done done) {
  return std::make_unique<ScriptProbe>(tools, check, std::move(done));
}

}  // namespace clusterkit
