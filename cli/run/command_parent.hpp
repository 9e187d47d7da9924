// Prepares this process to be the parent of supervisors.
#pragma once

#include <signal.h>
#include <sys/types.h>

#include <vector>

#include "cli/run/sweeper.hpp"
#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

// The constructor blocks the signals of heldBack(), and makes this process adopt what a killed supervisor
// leaves behind. The destructor undoes neither.
class CommandParent {
 public:
  struct Signal {
    int number = 0;
    bool typed = false;  // It came from a key at the terminal, and so has reached the whole process group.
    pid_t sender = 0;
    pid_t manager = 0;  // This is the sender of a SIGTERM that may stop a whole unit (unit_stop.hpp), or 0.
  };

  CommandParent();  // Throws CommandFailed without /proc, and std::system_error.

  const Sweeper& sweeper() const { return sweeper_; }
  static sigset_t heldBack();
  // Returns a descriptor that is readable after a blocked signal, and when a child has exited.
  int signals() const { return signals_.get(); }
  std::vector<Signal> takeSignals() const;  // Returns the pending signals, except SIGCHLD.

  // Kills all descendants except `supervisors`, which still run, inherited children, and the processes below
  // these. Call it after a supervisor was killed.
  void killOrphans(std::vector<pid_t> supervisors) const;

 private:
  Sweeper sweeper_;
  OwnedDescriptor signals_;
  std::vector<pid_t> inherited_;  // The sweeper, and the children from before the exec of this program.
};

}  // namespace clusterkit::cli
