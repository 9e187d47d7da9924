// Another program below this one. It and all that it starts get the signals that this process gets, and do not outlive it.
//
// A supervisor process stands between the two (supervisor.hpp). The program stays in the caller's process group, so the
// terminal and the shell's job control work as usual.
#pragma once

#include <clusterkit/types.hpp>
#include <optional>
#include <string>
#include <vector>

#include "cli/run/command_parent.hpp"
#include "cli/run/group_witness.hpp"
#include "cli/run/supervised_command.hpp"

namespace clusterkit::cli {

class ChildProcess {
 public:
  // `command` is looked up in PATH. `variable`, "NAME=VALUE", is added to its environment. Signals to this process are
  // held back from now on: wait() passes them on. Throws CommandFailed when it cannot be started, with the exit codes of
  // shells. Times to kill at are by CLOCK_BOOTTIME.
  ChildProcess(const std::vector<std::string>& command, const std::string& variable, MonotonicTime killAt);
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // Its exit code, or 128 and the signal that ended it, once all its processes have ended. Nothing: some process still runs,
  // and `until` has come, or `stop` (a descriptor; -1: none) can be read.
  std::optional<int> wait(MonotonicTime until, int stop = -1);
  void signal(int number) const { command_.signal(number); }
  // All its processes get SIGKILL at this time instead of the one before, whatever this process does then.
  void killAt(MonotonicTime time) { command_.killAt(time); }
  // After Ctrl-C has ended the program: ends this process by SIGINT, too, so that a calling script stops.
  void shareInterrupt(int exitCode) const;

 private:
  void passOn();

  const CommandParent parent_;
  SupervisedCommand command_;
  GroupWitness witness_;  // after the command: what the witness gets, the command has got
  bool interrupted_ = false;
};

}  // namespace clusterkit::cli
