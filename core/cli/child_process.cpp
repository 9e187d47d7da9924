#include "cli/child_process.hpp"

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
#include <system_error>

#include "cli/commands.hpp"
#include "cli/process_tree.hpp"

namespace clusterkit::cli {
namespace {

using Clock = std::chrono::steady_clock;

constexpr int kNotFound = 127, kNotStarted = 126;
constexpr int kLookAgainMillis = 50;  // no signal tells that a process has left the session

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

int exitCodeOf(int status) { return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status); }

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

// [in the supervisor] `command` counts also in a session of its own; 0: it has ended.
void signalAll(pid_t command, int number) {
  const std::vector<pid_t> processes = descendantsInSession();
  if (command != 0) ::kill(::getsid(command) == command ? -command : command, number);
  for (const pid_t process : processes)
    if (process != command) ::kill(process, number);
}

// [in the supervisor] Ends with the exit code of the command, after the last of its processes.
[[noreturn]] void supervise(pid_t command, int signals, int orders) noexcept {
  // Out of reach of what is sent to the caller's group, or to clusterkit by its name.
  ::setpgid(0, 0);
  ::prctl(PR_SET_NAME, "ck-supervisor");
  int exitCode = 0;
  for (bool killing = false;;) {
    int status = 0;
    for (pid_t ended = 0; (ended = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended != command) continue;
      exitCode = exitCodeOf(status);
      command = 0;
    }
    if (command == 0 && descendantsInSession().empty()) ::_exit(exitCode);
    if (killing) signalAll(command, SIGKILL);  // again and again: a process may have forked meanwhile
    pollfd ready[] = {{signals, POLLIN, 0}, {killing ? -1 : orders, POLLIN, 0}};
    ::poll(ready, std::size(ready), command == 0 || killing ? kLookAgainMillis : -1);
    for (signalfd_siginfo seen; ::read(signals, &seen, sizeof seen) > 0;) {
    }
    if (ready[1].revents == 0) continue;
    unsigned char number = 0;
    killing = ::read(orders, &number, 1) != 1 || number == SIGKILL;
    if (!killing) signalAll(command, number);
  }
}

int millisUntil(MonotonicTime until) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - Clock::now());
  return static_cast<int>(std::clamp<std::int64_t>(left.count(), 0, 3'600'000));
}

}  // namespace

ChildProcess::ChildProcess(const std::vector<std::string>& command, const std::string& variable)
    : signals_(blockedSignals()) {
  if (::access("/proc/self/stat", R_OK) != 0)
    throw CommandFailed(kNotStarted, "the command cannot be watched without /proc");
  std::vector<std::string> words = command, variables{variable};
  const std::string name = variable.substr(0, variable.find('=') + 1);
  for (char** one = environ; *one != nullptr; ++one)
    if (!std::string_view(*one).starts_with(name)) variables.emplace_back(*one);
  const std::vector<char*> arguments = pointersTo(words), environment = pointersTo(variables);
  int reportEnds[2], orderEnds[2];
  if (signals_.get() < 0 || ::pipe2(reportEnds, O_CLOEXEC) != 0 ||
      ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, orderEnds) != 0)
    throw std::system_error(errno, std::generic_category(), "the command cannot be started");
  const OwnedDescriptor reports(reportEnds[0]), orders(orderEnds[0]);
  orders_ = std::make_unique<OwnedDescriptor>(orderEnds[1]);
  supervisor_ = ::fork();
  if (supervisor_ == 0) {
    orders_.reset();
    const pid_t started = start(arguments.data(), environment.data(), reportEnds[1]);
    ::close(reportEnds[1]);
    supervise(started, signals_.get(), orders.get());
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
    if (int status = 0; ::waitpid(supervisor_, &status, WNOHANG) == supervisor_) return exitCodeOf(status);
    if (Clock::now() >= until) return std::nullopt;
    pollfd ready[] = {{signals_.get(), POLLIN, 0}, {stop, POLLIN, 0}};
    ::poll(ready, std::size(ready), millisUntil(until));
    if (ready[1].revents != 0) return std::nullopt;
  }
}

// It fails only when the supervisor has ended, which wait() tells.
void ChildProcess::signal(int number) const {
  const auto order = static_cast<unsigned char>(number);
  ::send(orders_->get(), &order, 1, MSG_NOSIGNAL);
}

void ChildProcess::shareInterrupt(int exitCode) const {
  if (!interrupted_ || exitCode != 128 + SIGINT) return;
  const sigset_t set = passedOn();
  ::signal(SIGINT, SIG_DFL);
  pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
  ::raise(SIGINT);
}

// A key at the terminal has reached the whole group already.
void ChildProcess::passOn() {
  signalfd_siginfo info;
  while (::read(signals_.get(), &info, sizeof info) == sizeof info) {
    const auto number = static_cast<int>(info.ssi_signo);
    const bool typed = info.ssi_code == SI_KERNEL && (number == SIGINT || number == SIGQUIT);
    interrupted_ |= typed && number == SIGINT;
    if (number != SIGCHLD && !typed) signal(number);
  }
}

}  // namespace clusterkit::cli
