#include "services/checks/script_run.hpp"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <iterator>
#include <system_error>
#include <thread>
#include <utility>

#include "os/exit_status.hpp"
#include "os/line_ends.hpp"
#include "os/script_secrets.hpp"
#include "os/secret_mask.hpp"
#include "os/spawn.hpp"
#include "os/waits.hpp"
#include "services/checks/shortage.hpp"
#include "services/spec/check_target.hpp"

namespace clusterkit {
namespace {

constexpr std::chrono::milliseconds kFirstKillPause(1), kTimeToDie(1000);

std::vector<std::string> environmentOf(const CheckSpec& check) {
  const char* home = std::getenv("HOME");
  return {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
          std::string("HOME=") + (home != nullptr ? home : "/"), "LANG=C.UTF-8",
          "CLUSTERKIT_CHECK=" + check.id};
}

CheckResult resultOfExit(const ExitStatus& status, const std::string& said) {
  if (status.kind == ExitStatus::Kind::unknown)
    return missedRun("another part of this process has taken the script's exit status");
  if (status.kind != ExitStatus::Kind::code)
    return failedRun(describe(status) + (said.empty() ? "" : ": " + said));
  const CheckStatus meaning = status.number == 0   ? CheckStatus::Passing
                              : status.number == 1 ? CheckStatus::Warning
                                                   : CheckStatus::Critical;
  return {meaning, checkOutput(said.empty() ? describe(status) : said)};
}

}  // namespace

void ScriptRun::execute(const CheckSpec& check, Task hasResult) {
  std::optional<CheckResult> found;
  try {
    found = runToItsEnd(check);
  } catch (const std::system_error& error) {
    const std::string problem = shownTarget(check) + ": " + error.what();
    const int code = error.code().value();
    found = isShortage(code) || code == ESRCH ? missedRun(problem) : failedRun(problem);
  }
  if (found && found->status == CheckStatus::Critical && hasWindowsLineEnds(check.target))
    found->output = checkOutput(std::string(kWindowsLineEnds) + ": " + found->output);
  if (found) {
    const std::lock_guard lock(mutex_);
    result_ = found;
  }
  if (found) hasResult();
  killAll(!found);
}

// Returns nothing if the run was cancelled.
std::optional<CheckResult> ScriptRun::runToItsEnd(const CheckSpec& check) {
  {
    std::vector<std::string> secrets = secretsOfScript(check.arguments);
    const std::lock_guard lock(mutex_);
    secrets_ = std::move(secrets);
  }
  Pipe output = makePipe();
  setNonBlocking(output.read);
  const std::vector<int> streams = {SpawnPlan::kNoInput, output.write.get(), output.write.get()};
  const SpawnPlan plan({check.target, check.arguments, environmentOf(check), streams});
  child_ = std::make_unique<ChildProcess>(plan);
  process_ = child_->pid();
  output.write.close();
  for (;;) {
    pollfd ready[] = {{cancelled_.descriptor(), POLLIN, 0},
                      {child_->endDescriptor(), POLLIN, 0},
                      {output.read.get(), POLLIN, 0}};
    if (::poll(ready, std::size(ready), -1) < 0 && errno != EINTR)
      throw std::system_error(errno, std::generic_category(), "poll");
    if (ready[0].revents != 0) return std::nullopt;
    read(output.read);
    if (ready[1].revents == 0) continue;
    if (const auto status = child_->status()) return resultOfExit(*status, said());
  }
}

// Output beyond what a result can hold is read and dropped, so that the program does not block.
void ScriptRun::read(OwnedDescriptor& output) {
  if (!output.open()) return;
  char bytes[kMaxCheckOutput];
  const ssize_t size = ::read(output.get(), bytes, sizeof bytes);
  if (size == 0) output.close();
  if (size <= 0) return;
  const std::lock_guard lock(mutex_);
  said_.append(bytes, std::min(static_cast<std::size_t>(size), kMaxCheckOutput - said_.size()));
}

// A process of another user, or one that waits for a dead disk, cannot be killed. With `outwait`, the run
// lasts as long as that process, so that such processes do not pile up.
void ScriptRun::killAll(bool outwait) {
  bool left = child_ && child_->signalAll(SIGKILL);
  signal_.set_value();
  for (Duration pause = kFirstKillPause; left && (outwait || pause < kTimeToDie);) {
    std::this_thread::sleep_for(pause);
    pause = doubledPause(pause, kFirstKillPause, kTimeToDie);
    left = child_->signalAll(SIGKILL);
  }
  child_.reset();
}

void ScriptRun::awaitKill(MonotonicTime until) const {
  if (signalled_.wait_until(until) != std::future_status::ready && process_ != 0)
    signalGroup(process_, SIGKILL);
}

std::optional<CheckResult> ScriptRun::result() const {
  const std::lock_guard lock(mutex_);
  return result_;
}

std::string ScriptRun::said() const {
  const std::lock_guard lock(mutex_);
  return maskExcerpt({{}, said_, said_.size() == kMaxCheckOutput}, secrets_);
}

// The probes have cancelled their runs.
ScriptRuns::~ScriptRuns() {
  const MonotonicTime until = std::chrono::steady_clock::now() + kTimeToDie;
  for (const auto& entry : runs_)
    if (const auto run = entry.second.lock()) run->awaitKill(until);
}

ScriptRuns::Key ScriptRuns::keyOf(const CheckSpec& check) {
  Key key = {check.id, check.target};
  key.insert(key.end(), check.arguments.begin(), check.arguments.end());
  return key;
}

std::shared_ptr<const ScriptRun> ScriptRuns::unfinished(const CheckSpec& check) const {
  const auto run = runs_.find(keyOf(check));
  return run != runs_.end() ? run->second.lock() : nullptr;
}

std::shared_ptr<ScriptRun> ScriptRuns::start(const CheckSpec& check, Task hasResult) {
  std::erase_if(runs_, [](const auto& entry) { return entry.second.expired(); });
  auto run = std::make_shared<ScriptRun>();
  Task postResult = [back = mailbox_.sender(), task = std::move(hasResult)]() mutable {
    back.post(std::move(task));
  };
  std::thread([run, check, postResult = std::move(postResult)]() mutable {
    pthread_setname_np(pthread_self(), "ck-check-run");
    run->execute(check, std::move(postResult));
  }).detach();
  runs_[keyOf(check)] = run;
  return run;
}

}  // namespace clusterkit
