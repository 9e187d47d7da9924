// The program that `clusterkit lock` runs.
#pragma once

#include <clusterkit/types.hpp>
#include <optional>
#include <string>
#include <vector>

#include "cli/run/command_parent.hpp"
#include "cli/run/group_witness.hpp"
#include "cli/run/supervised_command.hpp"

namespace clusterkit::cli {

// ChildProcess runs a program below a supervisor process (supervisor.hpp). The program and all that it starts
// get the signals that this process gets, and do not outlive this process. The program stays in the caller's
// process group, so the terminal and the shell's job control work as usual.
class ChildProcess {
 public:
  // Starts `command`, which is looked up in PATH, with `variable` ("NAME=VALUE") added to its environment.
  // From now on, signals to this process are blocked, and wait() passes them on. `killAt` is a time of
  // CLOCK_BOOTTIME. Throws CommandFailed with a shell's exit code if the program cannot be started.
  ChildProcess(const std::vector<std::string>& command, const std::string& variable, MonotonicTime killAt);
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  // Waits until all of the program's processes have exited, and returns its exit code, or 128 plus the signal
  // that killed it. Returns nothing if `until` (of the steady clock) passes first, or the descriptor `stop`
  // becomes readable; -1 means none.
  std::optional<int> wait(MonotonicTime until, int stop = -1);
  void signal(int number) const { command_.signal(number); }
  // Moves the time at which all of the program's processes get SIGKILL, whatever this process does then.
  void killAt(MonotonicTime time) { command_.killAt(time); }
  // If Ctrl-C has ended the program, ends this process by SIGINT too, so that a calling script stops.
  void shareInterrupt(int exitCode) const;

 private:
  void passOn();

  const CommandParent parent_;
  SupervisedCommand command_;
  // It is created after the command, so the command has got every signal that the witness gets.
  GroupWitness witness_;
  bool interrupted_ = false;
};

}  // namespace clusterkit::cli
