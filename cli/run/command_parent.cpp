#include "cli/run/command_parent.hpp"

#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "cli/common/commands.hpp"
#include "cli/run/supervised_command.hpp"
#include "cli/run/unit_stop.hpp"
#include "os/process_tree.hpp"

namespace clusterkit::cli {

CommandParent::CommandParent() {
  ::signal(SIGCHLD, SIG_DFL);  // If SIGCHLD were inherited as ignored, exit codes would be lost.
  const sigset_t set = heldBack();
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  signals_ = OwnedDescriptor(::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK));
  if (!signals_.open())
    throw std::system_error(errno, std::generic_category(), "the command cannot be started");
  if (::access("/proc/self/stat", R_OK) != 0)
    throw CommandFailed(kNotStarted, "the command cannot be watched without /proc");
  inherited_ = children();
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
}

sigset_t CommandParent::heldBack() {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : {SIGCHLD, SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2})
    sigaddset(&set, number);
  return set;
}

std::vector<CommandParent::Signal> CommandParent::takeSignals() const {
  std::vector<Signal> taken;
  for (signalfd_siginfo info; ::read(signals_.get(), &info, sizeof info) == sizeof info;) {
    const auto number = static_cast<int>(info.ssi_signo);
    const auto sender = static_cast<pid_t>(info.ssi_pid);
    if (number != SIGCHLD)
      taken.push_back({number, info.ssi_code == SI_KERNEL && (number == SIGINT || number == SIGQUIT), sender,
                       number == SIGTERM && mayBeServiceManager(sender) ? sender : 0});
  }
  return taken;
}

// Without the supervisor, daemons cannot be told from other processes, so all are killed.
void CommandParent::killOrphans(std::vector<pid_t> supervisors) const {
  supervisors.insert(supervisors.end(), inherited_.begin(), inherited_.end());
  for (;;) {
    std::vector<pid_t> orphans = children();
    std::erase_if(orphans,
                  [&](pid_t one) { return std::ranges::find(supervisors, one) != supervisors.end(); });
    if (orphans.empty()) return;
    for (const pid_t process : withDescendants(orphans)) ::kill(process, SIGKILL);
    for (const pid_t process : orphans) ::waitpid(process, nullptr, 0);
  }
}

}  // namespace clusterkit::cli
