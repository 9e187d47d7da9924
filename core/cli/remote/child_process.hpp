// Another program below this one. It and all that it starts get the signals that this process gets, and do not outlive it.
//
// A supervisor process stands between the two (supervisor.hpp). The program stays in the caller's process group, so the
// terminal and the shell's job control work as usual.
#pragma once

#include <sys/types.h>

#include <clusterkit/types.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/remote/supervisor.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

class ChildProcess {
 public:
  // `command` is looked up in PATH. `variable`, "NAME=VALUE", is added to its environment. Signals to this process are
  // held back from now on: wait() passes them on. Throws CommandFailed when it cannot be started, with the exit codes of
  // shells.
  ChildProcess(const std::vector<std::string>& command, const std::string& variable, MonotonicTime killAt);
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // Its exit code, or 128 and the signal that ended it, once all its processes have ended. Nothing: some process still runs,
  // and `until` has come, or `stop` (a descriptor; -1: none) can be read.
  std::optional<int> wait(MonotonicTime until, int stop = -1);
  void signal(int number) const;
  // All its processes get SIGKILL at this time instead of the one before, whatever this process does then.
  void killAt(MonotonicTime time);
  // After Ctrl-C has ended the program: ends this process by SIGINT, too, so that a calling script stops.
  void shareInterrupt(int exitCode) const;

 private:
  void passOn();
  void order(const SupervisorOrder& order) const;
  void killOrphans() const;

  pid_t supervisor_ = 0;
  std::vector<pid_t> inherited_;  // children from before this program took the place of another
  MonotonicTime killAt_;
  bool interrupted_ = false;
  OwnedDescriptor signals_;
  std::unique_ptr<OwnedDescriptor> orders_;  // to the supervisor
};

}  // namespace clusterkit::cli
