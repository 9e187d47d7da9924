#include "os/child_process.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include <cerrno>
#include <system_error>
#include <thread>

namespace clusterkit {

ChildProcess::ChildProcess(const SpawnPlan& plan, Daemons daemons) {
  if (const int error = start(plan); error != 0)
    throw std::system_error(error, std::generic_category(), "cannot run it");
  session_ = ProcessSession(pid_, daemons);
}

int ChildProcess::start(const SpawnPlan& plan) {
  if (needsSupervisor()) {
    supervisor_ = std::make_unique<Supervisor>([&plan](pid_t& process) { return plan.spawn(process); });
    pid_ = supervisor_->program();
    return supervisor_->error();
  }
  if (const int error = plan.spawn(pid_); error != 0) return error;
  pidfd_ = openPidfd(pid_);
  if (pidfd_.open()) return 0;
  const int error = errno;
  if (error == ESRCH) noteLostChild();
  signalGroup(pid_, SIGKILL);
  while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
  return error;
}

ChildProcess::~ChildProcess() {
  if (status()) return;
  constexpr int kWaitMs = 2000;  // Only a system call that cannot be interrupted takes longer.
  signalAll(SIGKILL);
  pollfd ended{endDescriptor(), POLLIN, 0};
  ::poll(&ended, 1, kWaitMs);
  status();
}

std::optional<ExitStatus> ChildProcess::status() {
  if (status_) return status_;
  if (supervisor_) return status_ = supervisor_->status();
  siginfo_t info{};
  const auto byPidfd = static_cast<idtype_t>(3);  // glibc declares P_PIDFD only from 2.36.
  if (::waitid(byPidfd, static_cast<id_t>(pidfd_.get()), &info, WEXITED | WNOHANG) == 0) {
    if (info.si_pid != 0) status_ = statusOf(info);
  } else if (errno == ECHILD) {
    noteLostChild();
    status_ = ExitStatus{};
  }
  return status_;
}

// The group's ID is free once all its processes have exited. The kernel reuses it only after all other IDs,
// which takes far longer than the pause between two signals.
void ChildProcess::endLeftovers(Leftovers which, std::chrono::milliseconds grace) {
  const auto send = [this, which](int number) {
    return which == Leftovers::All ? signalAll(number) : ::kill(-pid_, number) == 0;
  };
  if (!send(SIGTERM)) return;
  for (const int number : {0, SIGKILL}) {
    const auto end = std::chrono::steady_clock::now() + grace;
    do {
      if (!send(number)) return;
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    } while (std::chrono::steady_clock::now() < end);
  }
}

}  // namespace clusterkit
