// A program below a supervisor (supervisor.hpp), as the supervisor's parent sees it.
#pragma once

#include <sys/types.h>

#include <clusterkit/types.hpp>
#include <string>
#include <vector>

#include "cli/run/command_parent.hpp"
#include "cli/run/supervisor.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

inline constexpr int kNotFound = 127, kNotStarted = 126;  // These are the exit codes of shells.

// Throws CommandFailed if there is no such program in PATH.
void requireProgram(const std::string& name);

// Destroying a SupervisedCommand kills all processes of the program. The caller must wait for the process
// supervisor(). Times are those of CLOCK_BOOTTIME.
class SupervisedCommand {
 public:
  // Starts `command`, which is looked up in PATH, with `variables` ("NAME=VALUE") added to its environment.
  // Throws CommandFailed if it cannot be started.
  SupervisedCommand(const CommandParent& parent, std::vector<std::string> command,
                    std::vector<std::string> variables, MonotonicTime killAt, const Supervision& supervision);

  pid_t supervisor() const { return supervisor_; }
  // Signals all of the program's processes, except those in the process group `sparedGroup`; 0 spares none.
  // See SupervisorOrder for `manager`.
  void signal(int number, pid_t sparedGroup = 0, pid_t manager = 0) const {
    order({killAt_, number, sparedGroup, manager});
  }
  // Moves the time at which all of the program's processes get SIGKILL, whatever this process does then.
  void killAt(MonotonicTime time);
  MonotonicTime killsAt() const { return killAt_; }

 private:
  void order(const SupervisorOrder& order) const;

  pid_t supervisor_ = 0;
  MonotonicTime killAt_;
  OwnedDescriptor orders_;  // The socket to the supervisor.
};

}  // namespace clusterkit::cli
