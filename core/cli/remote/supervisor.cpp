#include "cli/remote/supervisor.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "os/process_tree.hpp"

namespace clusterkit::cli {
namespace {

using Clock = std::chrono::steady_clock;

constexpr int kLookAgainMillis = 50;            // no signal tells that a process has left its session
constexpr std::chrono::seconds kLooksStuck(1);  // to a person who waits for the prompt

// A reader of standard error that stands still must not hold the supervisor up.
void sayIfHeard(const std::string& text) {
  pollfd error{STDERR_FILENO, POLLOUT, 0};
  const std::string line = "clusterkit: " + text + "\n";
  if (::poll(&error, 1, 0) == 1) [[maybe_unused]]
    const auto written = ::write(error.fd, line.data(), line.size());
}

class CommandProcesses {
 public:
  explicit CommandProcesses(pid_t first) : first_(first) {}

  bool firstRuns() const { return first_ != 0; }

  // The exit code of the first process, once all have ended.
  std::optional<int> reap() {
    int status = 0;
    for (pid_t ended = 0; (ended = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended != first_) continue;
      exitCode_ = exitCodeOf(status);
      first_ = 0;
      firstEndedAt_ = Clock::now();
    }
    if (firstRuns()) return std::nullopt;
    const std::vector<pid_t> left = children(sessions_);
    if (left.empty()) return exitCode_;
    if (Clock::now() > firstEndedAt_ + kLooksStuck && !std::exchange(toldOfRest_, true) &&
        ::isatty(STDERR_FILENO) == 1)
      sayIfHeard("the lock is held until process " + std::to_string(left.front()) +
                 " of the command has ended");
    return std::nullopt;
  }

  void signal(int number, pid_t sparedGroup = 0) {
    for (const pid_t process : findAll()) {
      if ((sparedGroup != 0 && ::getpgid(process) == sparedGroup) || ::kill(process, number) == 0) continue;
      if (errno == EPERM && !std::exchange(toldOfRefusal_, true))
        sayIfHeard("process " + std::to_string(process) +
                   " of the command belongs to another user and takes no signal");
    }
  }

 private:
  // `su -c` begins a session for its child. The session is remembered, so that the child is no daemon when a signal has
  // ended su.
  std::vector<pid_t> findAll() {
    for (;;) {
      const std::size_t known = sessions_.size();
      std::vector<pid_t> roots = children(sessions_);
      if (firstRuns() && std::ranges::find(roots, first_) == roots.end()) roots.push_back(first_);
      std::vector<pid_t> all = withDescendants(std::move(roots));
      for (const pid_t process : all)
        if (const pid_t session = ::getsid(process); session > 0) sessions_.insert(session);
      if (sessions_.size() == known) return all;
    }
  }

  pid_t first_;  // 0: it has ended
  int exitCode_ = 0;
  std::set<pid_t> sessions_{::getsid(0)};
  MonotonicTime firstEndedAt_{};
  bool toldOfRefusal_ = false, toldOfRest_ = false;
};

}  // namespace

void supervise(pid_t command, int signals, int orders, MonotonicTime killAt) noexcept {
  CommandProcesses processes(command);  // remembers the caller's session
  // Out of reach of what is sent to the caller's group, or by `pkill clusterkit`. A new group alone would not do:
  // the command's end would then orphan the caller's group, and the kernel hangs up on an orphaned group with a
  // stopped process.
  ::setsid();
  ::prctl(PR_SET_NAME, "ck-supervisor");
  ::signal(SIGPIPE, SIG_IGN);
  for (bool killing = false;;) {
    if (const auto exitCode = processes.reap()) ::_exit(*exitCode);
    pollfd ready[] = {{signals, POLLIN, 0}, {killing ? -1 : orders, POLLIN, 0}};
    const int left = killing ? kLookAgainMillis : millisUntil(killAt);
    ::poll(ready, std::size(ready), processes.firstRuns() ? left : std::min(left, kLookAgainMillis));
    for (signalfd_siginfo seen; ::read(signals, &seen, sizeof seen) > 0;) {
    }
    // Orders first: one that waits may have a later time.
    const bool late = ready[1].revents == 0 && !killing && Clock::now() >= killAt;
    if (SupervisorOrder order; ready[1].revents != 0) {
      killing = ::read(orders, &order, sizeof order) != sizeof order;
      killAt = order.killAt;
      if (!killing && order.signal != 0) processes.signal(order.signal, order.sparedGroup);
    }
    killing |= late;
    if (killing) processes.signal(SIGKILL);  // again and again: a process may have forked meanwhile
    if (late) sayIfHeard("the time of the lock is over; the command is killed");
  }
}

int exitCodeOf(int waitStatus) {
  return WIFSIGNALED(waitStatus) ? 128 + WTERMSIG(waitStatus) : WEXITSTATUS(waitStatus);
}

int millisUntil(MonotonicTime until) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - Clock::now());
  return static_cast<int>(std::clamp<std::int64_t>(left.count(), 0, 3'600'000));
}

}  // namespace clusterkit::cli
