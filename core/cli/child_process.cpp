#include "cli/child_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <system_error>

#include "cli/commands.hpp"

namespace clusterkit::cli {
namespace {

using Clock = std::chrono::steady_clock;

constexpr int kNotFound = 127, kNotStarted = 126;
// No signal tells that a process has left the group, or that this process has come to the foreground.
constexpr std::chrono::milliseconds kLookAgain(100);

sigset_t passedOn() {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : {SIGCHLD, SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGWINCH})
    sigaddset(&set, number);
  return set;
}

// The terminal must not stop this process: the command would go on unwatched.
int blockedSignals() {
  ::signal(SIGCHLD, SIG_DFL);  // inherited as ignored, it would lose the exit code
  const sigset_t set = passedOn();
  sigset_t blocked = set;
  for (const int number : {SIGTSTP, SIGTTIN, SIGTTOU}) sigaddset(&blocked, number);
  pthread_sigmask(SIG_BLOCK, &blocked, nullptr);
  return ::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

std::vector<char*> pointersTo(std::vector<std::string>& texts) {
  std::vector<char*> out;
  for (std::string& text : texts) out.push_back(text.data());
  out.push_back(nullptr);
  return out;
}

// [in the child] Only what may be called between fork() and exec().
[[noreturn]] void become(char* const* command, char* const* environment, pid_t parent, int report) {
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  ::signal(SIGPIPE, SIG_DFL);
  ::setpgid(0, 0);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() == parent) ::execvpe(command[0], command, environment);
  const int error = errno;
  ::_exit(::write(report, &error, sizeof error) == sizeof error ? kNotFound : kNotStarted);
}

// [in the child] The pipe ends when its writer does, however that happens; a word before says that all is well.
[[noreturn]] void watchOver(pid_t group, int pipe, int writer) {
  ::setsid();  // out of reach of what is sent to the group of the command
  ::close(writer);
  char word = 0;
  ssize_t got = 0;
  while ((got = ::read(pipe, &word, 1)) < 0 && errno == EINTR) {
  }
  if (got == 0) ::kill(-group, SIGKILL);
  ::_exit(0);
}

int millisUntil(MonotonicTime until) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - Clock::now());
  return static_cast<int>(std::clamp<std::int64_t>(left.count(), 0, 3'600'000));
}

}  // namespace

ChildProcess::ChildProcess(const std::vector<std::string>& command, const std::string& variable)
    : signals_(blockedSignals()), terminal_(::open("/dev/tty", O_RDWR | O_CLOEXEC)) {
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);  // orphans of the group are reaped here, also where init does not do it
  std::vector<std::string> words = command, variables{variable};
  const std::string name = variable.substr(0, variable.find('=') + 1);
  for (char** one = environ; *one != nullptr; ++one)
    if (!std::string_view(*one).starts_with(name)) variables.emplace_back(*one);
  const std::vector<char*> arguments = pointersTo(words), environment = pointersTo(variables);
  int ends[2];
  if (signals_.get() < 0 || ::pipe2(ends, O_CLOEXEC) != 0)
    throw std::system_error(errno, std::generic_category(), "the command cannot be started");
  const OwnedDescriptor reports(ends[0]);
  {
    const OwnedDescriptor report(ends[1]);
    const pid_t parent = ::getpid();
    pid_ = ::fork();
    if (pid_ == 0) become(arguments.data(), environment.data(), parent, report.get());
  }
  int error = pid_ < 0 ? errno : 0;
  // Nothing comes once the command runs: exec() closes the pipe.
  while (pid_ > 0 && ::read(reports.get(), &error, sizeof error) < 0 && errno == EINTR) {
  }
  if (error == 0) {
    guard();
    return;
  }
  if (pid_ > 0) ::waitpid(pid_, nullptr, 0);
  throw CommandFailed(error == ENOENT ? kNotFound : kNotStarted,
                      "'" + command[0] + "' cannot be started: " + std::generic_category().message(error));
}

ChildProcess::~ChildProcess() {
  if (::tcgetpgrp(terminal_.get()) == pid_) ::tcsetpgrp(terminal_.get(), ::getpgrp());
  if (guard_ && ::write(guard_->get(), "", 1) != 1) guard_.reset();  // it has ended already
}

// The kernel ends the command with this process, but not the processes that it has started.
void ChildProcess::guard() {
  int ends[2];
  const auto giveUp = [this](int error) {
    signal(SIGKILL);
    throw std::system_error(error, std::generic_category(), "the command cannot be watched, and was killed");
  };
  if (::pipe2(ends, O_CLOEXEC) != 0) giveUp(errno);
  const OwnedDescriptor reader(ends[0]);
  guard_ = std::make_unique<OwnedDescriptor>(ends[1]);
  const pid_t watcher = ::fork();
  if (watcher < 0) giveUp(errno);
  if (watcher == 0) watchOver(pid_, reader.get(), guard_->get());
}

std::optional<int> ChildProcess::wait(MonotonicTime until, int stop) {
  for (;;) {
    reap();
    if (exitCode_ && ::kill(-pid_, 0) != 0 && errno == ESRCH) return exitCode_;
    if (Clock::now() >= until) return std::nullopt;
    lendTerminal();
    const MonotonicTime next =
        exitCode_ || wantsTerminal_ ? std::min(until, Clock::now() + kLookAgain) : until;
    pollfd ready[] = {{signals_.get(), POLLIN, 0}, {stop, POLLIN, 0}};
    ::poll(ready, std::size(ready), millisUntil(next));
    if (ready[1].revents != 0) return std::nullopt;
    passOn();
  }
}

void ChildProcess::reap() {
  int status = 0;
  for (pid_t child = 0; (child = ::waitpid(-1, &status, WNOHANG | WUNTRACED)) > 0;) {
    const int stoppedBy = WIFSTOPPED(status) ? WSTOPSIG(status) : 0;
    wantsTerminal_ |= stoppedBy == SIGTTIN || stoppedBy == SIGTTOU;
    if (stoppedBy == SIGTSTP)
      signal(SIGCONT);  // Ctrl-Z: no shell knows this group, so none would continue it
    if (stoppedBy == 0 && child == pid_)
      exitCode_ = WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
  }
}

// Only on demand, so that a pager behind a pipe, or the calling script, keeps the terminal otherwise.
void ChildProcess::lendTerminal() {
  if (!wantsTerminal_ || ::tcgetpgrp(terminal_.get()) != ::getpgrp()) return;
  wantsTerminal_ = ::tcsetpgrp(terminal_.get(), pid_) != 0;
  if (!wantsTerminal_) signal(SIGCONT);
}

void ChildProcess::signal(int number) const {
  ::kill(-pid_, number);
  if (wantsTerminal_) ::kill(-pid_, SIGCONT);  // a stopped process handles no signal
}

void ChildProcess::passOn() {
  signalfd_siginfo info;
  while (::read(signals_.get(), &info, sizeof info) == sizeof info)
    if (info.ssi_signo != SIGCHLD) signal(static_cast<int>(info.ssi_signo));
}

}  // namespace clusterkit::cli
