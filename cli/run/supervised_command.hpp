// A program below a supervisor (supervisor.hpp), as the supervisor's parent sees it. The parent waits for supervisor(). The end of this
// object kills all processes of the program.
#pragma once

#include <sys/types.h>

#include <clusterkit/types.hpp>
#include <string>
#include <vector>

#include "cli/run/command_parent.hpp"
#include "cli/run/supervisor.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

inline constexpr int kNotFound = 127, kNotStarted = 126;  // the exit codes of shells

// Throws CommandFailed if there is no such program in PATH.
void requireProgram(const std::string& name);

class SupervisedCommand {
 public:
  // `command` is looked up in PATH. `variables`, "NAME=VALUE", are added to its environment. Throws CommandFailed when it
  // cannot be started.
  SupervisedCommand(const CommandParent& parent, std::vector<std::string> command,
                    std::vector<std::string> variables, MonotonicTime killAt, const Supervision& supervision);

  pid_t supervisor() const { return supervisor_; }
  void signal(int number, pid_t sparedGroup = 0) const { order({killAt_, number, sparedGroup}); }
  // All its processes get SIGKILL at this time instead of the one before, whatever this process does then.
  void killAt(MonotonicTime time);
  MonotonicTime killsAt() const { return killAt_; }

 private:
  void order(const SupervisorOrder& order) const;

  pid_t supervisor_ = 0;
  MonotonicTime killAt_;
  OwnedDescriptor orders_;  // to the supervisor
};

}  // namespace clusterkit::cli
