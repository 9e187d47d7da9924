#include "cli/run/supervisor.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/output/printable.hpp"
#include "cli/run/kill_switch.hpp"
#include "cli/run/sweeper.hpp"
#include "cli/run/unit_stop.hpp"
#include "os/alarm.hpp"
#include "os/process_tree.hpp"

namespace clusterkit::cli {
namespace {

using Clock = std::chrono::steady_clock;

constexpr int kRescanMillis = 50;                    // No signal reports that a process has left its session.
constexpr std::chrono::seconds kHangNoticeDelay(1);  // After this long, a user at the prompt suspects a hang.
constexpr std::size_t kMaxKillSwitches = 64;

class CommandProcesses {
 public:
  CommandProcesses(pid_t first, bool apart) : first_(first), apart_(apart) {
    if (apart_) switches_.try_emplace(-first_, -first_);
  }

  // Makes the command's present processes die with the supervisor. The process group of a command that is
  // apart also covers future processes, so its supervisor, which may be one of hundreds, searches ever less
  // often.
  void arm() {
    const MonotonicTime now = Clock::now();
    if (apart_ && now < nextSearch_) return;
    nextSearch_ = now + std::min<Duration>(now - startedAt_, std::chrono::minutes(1));
    std::set<pid_t> targets;
    if (apart_) targets.insert(-group_);
    for (const pid_t process : withDescendants(apart_ ? children() : children(sessions_)))
      if (targets.size() < kMaxKillSwitches && !(apart_ && ::getpgid(process) == group_))
        targets.insert(process);
    std::erase_if(switches_, [&targets](const auto& one) { return !targets.contains(one.first); });
    for (const pid_t target : targets) switches_.try_emplace(target, target);
  }
  void disarm() { switches_.clear(); }

  bool mayEndSilently() const { return !firstRuns() && !apart_; }

  // Returns the exit code of the first process, once all have exited.
  std::optional<int> reap() {
    int status = 0;
    pid_t ended = 0;
    while ((ended = ::waitpid(-1, &status, WNOHANG)) > 0) {
      if (ended != first_) continue;
      exitCode_ = exitCodeOf(status);
      first_ = 0;
      firstEndedAt_ = Clock::now();
    }
    if (ended < 0 && errno == ECHILD) return exitCode_;
    if (!mayEndSilently()) return std::nullopt;
    const std::vector<pid_t> left = children(sessions_);
    if (left.empty()) return exitCode_;
    if (Clock::now() > firstEndedAt_ + kHangNoticeDelay && !std::exchange(leftoverReported_, true) &&
        ::isatty(STDERR_FILENO) == 1)
      sayWithoutBlocking("the lock is held until process " + std::to_string(left.front()) +
                         " of the command has ended");
    return std::nullopt;
  }

  void signal(int number, pid_t sparedGroup = 0) {
    const std::vector<pid_t> all = findAll();
    // A signal to the group also reaches a process that was forked just now.
    if (apart_ && firstRuns() && ::kill(-first_, number) == 0 && number != SIGKILL) sparedGroup = first_;
    signalEach(all, number, sparedGroup);
  }

  void signalOutsideUnit(int number) {
    std::vector<pid_t> outside = findAll();
    std::erase_if(outside, [](pid_t process) { return !hasLeftUnit(process); });
    signalEach(outside, number, 0);
  }

 private:
  void signalEach(const std::vector<pid_t>& all, int number, pid_t sparedGroup) {
    for (const pid_t process : all) {
      if ((sparedGroup != 0 && ::getpgid(process) == sparedGroup) || ::kill(process, number) == 0) continue;
      if (errno == EPERM && !std::exchange(refusalReported_, true))
        sayWithoutBlocking("process " + std::to_string(process) +
                           " of the command belongs to another user and takes no signal");
    }
  }

  bool firstRuns() const { return first_ != 0; }

  // `su -c` creates a session for its child. The session is remembered, so that the child is not taken for a
  // daemon after a signal has ended su.
  std::vector<pid_t> findAll() {
    if (apart_) return withDescendants(children());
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

  pid_t first_;  // It is 0 once that process has exited.
  const bool apart_;
  const pid_t group_ = first_;
  const MonotonicTime startedAt_ = Clock::now();
  MonotonicTime nextSearch_{};
  std::map<pid_t, KillSwitch> switches_;
  int exitCode_ = 0;
  std::set<pid_t> sessions_{::getsid(0)};
  MonotonicTime firstEndedAt_{};
  bool refusalReported_ = false, leftoverReported_ = false;
};

void carryOut(const SupervisorOrder& order, CommandProcesses& processes, UnitStop& unitStop) {
  if (order.signal == 0)
    processes.arm();
  else if (order.manager != 0 && unitStop.cameFrom(order.manager, order.killAt))
    processes.signalOutsideUnit(order.signal);
  else
    processes.signal(order.signal, order.sparedGroup);
}

}  // namespace

void supervise(pid_t command, SupervisorChannels channels, MonotonicTime killAt,
               const Supervision& supervision, const ProcessTitle& title) noexcept try {
  CommandProcesses processes(command, supervision.apart);  // This records the caller's session.
  // The supervisor moves out of reach of signals to the caller's group. A new
  // group alone would not do: the command's exit would then orphan the caller's group, and the kernel sends
  // SIGHUP to an orphaned group with a stopped process.
  ::setsid();
  title.set("ck-supervisor");  // Killing `clusterkit` by name must not hit the supervisor.
  const auto [signals, orders, sweeper] = channels;
  UnitStop unitStop(signals);
  const Alarm alarm(CLOCK_BOOTTIME);  // all other descriptors were closed, so one is free
  for (bool killing = false;;) {
    if (const auto exitCode = processes.reap()) {
      processes.disarm();  // A daemon outlives `lock`.
      Sweeper::signOff(sweeper);
      ::_exit(*exitCode);
    }
    alarm.setTo(killing ? MonotonicTime::max() : killAt);
    pollfd ready[] = {
        {signals, POLLIN, 0}, {killing ? -1 : orders, POLLIN, 0}, {alarm.descriptor(), POLLIN, 0}};
    ::poll(ready, std::size(ready), killing || processes.mayEndSilently() ? kRescanMillis : -1);
    unitStop.readSignals();
    // Orders come first, because a waiting one may postpone the kill.
    const bool late = ready[1].revents == 0 && !killing && bootNow() >= killAt;
    if (SupervisorOrder order; ready[1].revents != 0) {
      killing = ::read(orders, &order, sizeof order) != sizeof order;
      killAt = order.killAt;
      if (!killing) carryOut(order, processes, unitStop);
    }
    killing |= late;
    // The kill is repeated, because a process may have forked meanwhile.
    if (killing) processes.signal(SIGKILL);
    if (late) sayWithoutBlocking(supervision.whenLate);
  }
} catch (const std::exception& error) {
  sayWithoutBlocking(std::string("the command cannot be supervised, and is killed: ") + error.what());
  ::_exit(exitCodeOf(SIGKILL));  // The kernel kills the command when its parent exits.
}

int exitCodeOf(int waitStatus) {
  return WIFSIGNALED(waitStatus) ? 128 + WTERMSIG(waitStatus) : WEXITSTATUS(waitStatus);
}

void sayWithoutBlocking(const std::string& text) {
  pollfd error{STDERR_FILENO, POLLOUT, 0};
  const std::string line = "clusterkit: " + printable(text) + "\n";
  if (::poll(&error, 1, 0) == 1) [[maybe_unused]]
    const auto written = ::write(error.fd, line.data(), line.size());
}

}  // namespace clusterkit::cli
