#include "cli/remote/child_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <iostream>
#include <system_error>
#include <utility>

#include "cli/common/commands.hpp"
#include "os/process_tree.hpp"

namespace clusterkit::cli {
namespace {

using Clock = std::chrono::steady_clock;

constexpr int kNotFound = 127, kNotStarted = 126;

sigset_t passedOn() {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : {SIGCHLD, SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2})
    sigaddset(&set, number);
  return set;
}

int blockedSignals() {
  ::signal(SIGCHLD, SIG_DFL);  // inherited as ignored, it would lose the exit code
  const sigset_t set = passedOn();
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  return ::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

std::vector<char*> pointersTo(std::vector<std::string>& texts) {
  std::vector<char*> out;
  for (std::string& text : texts) out.push_back(text.data());
  out.push_back(nullptr);
  return out;
}

[[noreturn]] void reportErrno(int report) {
  const int error = errno;
  ::_exit(::write(report, &error, sizeof error) == sizeof error ? kNotFound : kNotStarted);
}

// [in the supervisor]
pid_t start(char* const* command, char* const* environment, int report) {
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const pid_t parent = ::getpid(), child = ::fork();
  if (child < 0) reportErrno(report);
  if (child > 0) return child;
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  ::signal(SIGPIPE, SIG_DFL);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() == parent) ::execvpe(command[0], command, environment);
  reportErrno(report);
}

}  // namespace

ChildProcess::ChildProcess(const std::vector<std::string>& command, const std::string& variable,
                           MonotonicTime killAt)
    : killAt_(killAt), signals_(blockedSignals()) {
  if (::access("/proc/self/stat", R_OK) != 0)
    throw CommandFailed(kNotStarted, "the command cannot be watched without /proc");
  std::vector<std::string> words = command, variables{variable};
  const std::string name = variable.substr(0, variable.find('=') + 1);
  for (char** one = environ; *one != nullptr; ++one)
    if (!std::string_view(*one).starts_with(name)) variables.emplace_back(*one);
  const std::vector<char*> arguments = pointersTo(words), environment = pointersTo(variables);
  int reportEnds[2], orderEnds[2];
  if (signals_.get() < 0 || ::pipe2(reportEnds, O_CLOEXEC) != 0 ||
      ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, orderEnds) != 0)
    throw std::system_error(errno, std::generic_category(), "the command cannot be started");
  const OwnedDescriptor reports(reportEnds[0]), orders(orderEnds[0]);
  orders_ = std::make_unique<OwnedDescriptor>(orderEnds[1]);
  inherited_ = children();
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);  // in case that the supervisor is killed
  supervisor_ = ::fork();
  if (supervisor_ == 0) {
    orders_.reset();
    const pid_t started = start(arguments.data(), environment.data(), reportEnds[1]);
    ::close(reportEnds[1]);
    supervise(started, signals_.get(), orders.get(), killAt);
  }
  int error = supervisor_ < 0 ? errno : 0;
  ::close(reportEnds[1]);
  // Nothing comes once the command runs: exec() closes the pipe.
  while (supervisor_ > 0 && ::read(reports.get(), &error, sizeof error) < 0 && errno == EINTR) {
  }
  if (error == 0) return;
  if (supervisor_ > 0) ::waitpid(supervisor_, nullptr, 0);
  throw CommandFailed(error == ENOENT ? kNotFound : kNotStarted,
                      "'" + command[0] + "' cannot be started: " + std::generic_category().message(error));
}

std::optional<int> ChildProcess::wait(MonotonicTime until, int stop) {
  for (;;) {
    passOn();
    int status = 0;
    for (pid_t ended = 0; (ended = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended != supervisor_) continue;
      if (WIFSIGNALED(status)) {
        killOrphans();
        std::cerr << "clusterkit: its process ck-supervisor was killed, so the command was killed, too\n";
      }
      return exitCodeOf(status);
    }
    if (Clock::now() >= until) return std::nullopt;
    pollfd ready[] = {{signals_.get(), POLLIN, 0}, {stop, POLLIN, 0}};
    ::poll(ready, std::size(ready), millisUntil(until));
    if (ready[1].revents != 0) return std::nullopt;
  }
}

// What the supervisor has left is this process's now, and nobody can tell daemons from the rest any more.
void ChildProcess::killOrphans() const {
  for (;;) {
    std::vector<pid_t> orphans = children();
    std::erase_if(orphans,
                  [this](pid_t one) { return std::ranges::find(inherited_, one) != inherited_.end(); });
    if (orphans.empty()) return;
    for (const pid_t process : withDescendants(orphans)) ::kill(process, SIGKILL);
    for (const pid_t process : orphans) ::waitpid(process, nullptr, 0);
  }
}

void ChildProcess::killAt(MonotonicTime time) {
  if (std::exchange(killAt_, time) != time) order({time});
}

void ChildProcess::signal(int number) const { order({killAt_, number}); }

// It fails only when the supervisor has ended, which wait() tells.
void ChildProcess::order(const SupervisorOrder& order) const {
  ::send(orders_->get(), &order, sizeof order, MSG_NOSIGNAL);
}

void ChildProcess::shareInterrupt(int exitCode) const {
  if (!interrupted_ || exitCode != 128 + SIGINT) return;
  const sigset_t set = passedOn();
  ::signal(SIGINT, SIG_DFL);
  pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
  ::raise(SIGINT);
}

// A key at the terminal has reached this process group already.
void ChildProcess::passOn() {
  signalfd_siginfo info;
  while (::read(signals_.get(), &info, sizeof info) == sizeof info) {
    const auto number = static_cast<int>(info.ssi_signo);
    const bool typed = info.ssi_code == SI_KERNEL && (number == SIGINT || number == SIGQUIT);
    interrupted_ |= typed && number == SIGINT;
    if (number != SIGCHLD) order({killAt_, number, typed ? ::getpgrp() : 0});
  }
}

}  // namespace clusterkit::cli
