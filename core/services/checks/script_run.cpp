#include "services/checks/script_run.hpp"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/wait.h>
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
#include "os/spawn.hpp"
#include "os/waits.hpp"
#include "services/checks/shortage.hpp"

namespace clusterkit {
namespace {

constexpr std::chrono::milliseconds kFirstKillPause(1), kTimeToDie(1000);

void require(int error, const char* what) {
  if (error != 0) throw std::system_error(error, std::generic_category(), what);
}

std::vector<std::string> environmentOf(const CheckSpec& check) {
  const char* home = std::getenv("HOME");
  return {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
          std::string("HOME=") + (home != nullptr ? home : "/"), "LANG=C.UTF-8",
          "CLUSTERKIT_CHECK=" + check.id};
}

CheckResult resultOfExit(const ExitStatus& status, const std::string& said) {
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
    const std::string problem = check.target + ": " + error.what();
    found = isShortage(error.code().value()) ? missedRun(problem) : failedRun(problem);
  }
  if (found) {
    const std::lock_guard lock(mutex_);
    result_ = found;
  }
  if (found) hasResult();
  killAll(!found);
}

void ScriptRun::start(const Supervisor::Spawn& spawn) {
  if (needsSupervisor()) supervisor_ = std::make_unique<Supervisor>(spawn);
  pid_t process = supervisor_ ? supervisor_->program() : 0;
  require(supervisor_ ? supervisor_->error() : spawn(process), "cannot run it");
  process_ = process;
  session_ = ProcessSession(process);
}

// Returns nothing if the run was cancelled.
std::optional<CheckResult> ScriptRun::runToItsEnd(const CheckSpec& check) {
  Pipe output = makePipe();
  setNonBlocking(output.read);
  const std::vector<int> streams = {SpawnPlan::kNoInput, output.write.get(), output.write.get()};
  const SpawnPlan plan({check.target, check.arguments, environmentOf(check), streams});
  start([&plan](pid_t& process) { return plan.spawn(process); });
  output.write.close();
  const OwnedDescriptor pidfd = supervisor_ ? OwnedDescriptor() : openPidfd(process_);
  const int ended = supervisor_ ? supervisor_->descriptor() : pidfd.get();
  if (ended < 0 && errno == ESRCH) return resultAfterExit();
  if (ended < 0) require(errno, "pidfd_open");
  for (bool runs = true; runs;) {
    pollfd ready[] = {
        {cancelled_.descriptor(), POLLIN, 0}, {ended, POLLIN, 0}, {output.read.get(), POLLIN, 0}};
    if (::poll(ready, std::size(ready), -1) < 0 && errno != EINTR) require(errno, "poll");
    if (ready[0].revents != 0) return std::nullopt;
    runs = ready[1].revents == 0;
    read(output.read);
  }
  return resultAfterExit();
}

// A child of this process is left as a zombie, so that its session id is not reused.
CheckResult ScriptRun::resultAfterExit() {
  siginfo_t info{};
  if (!supervisor_ && ::waitid(P_PID, static_cast<id_t>(process_), &info, WEXITED | WNOWAIT) == 0)
    return resultOfExit(statusOf(info), said());
  reaped_ = true;
  if (supervisor_) return resultOfExit(supervisor_->status().value_or(ExitStatus{}), said());
  noteLostChild();
  return missedRun("another part of this process has taken the script's exit status");
}

void ScriptRun::reap() {
  if (process_ == 0 || reaped_) return;
  if (supervisor_) {
    pollfd ended{supervisor_->descriptor(), POLLIN, 0};
    while (!supervisor_->status()) ::poll(&ended, 1, -1);
    return;
  }
  while (::waitpid(process_, nullptr, 0) < 0 && errno == EINTR) {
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
  session_.killDeparted();
  bool left = session_.signal(SIGKILL);
  signal_.set_value();
  for (Duration pause = kFirstKillPause; left && (outwait || pause < kTimeToDie);) {
    std::this_thread::sleep_for(pause);
    pause = doubledPause(pause, kFirstKillPause, kTimeToDie);
    left = session_.signal(SIGKILL);
  }
  reap();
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
  return said_;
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
