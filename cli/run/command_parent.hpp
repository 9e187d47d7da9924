// This process as the parent of supervisors. Its signals are held back from now on, and it adopts what a killed supervisor leaves.
#pragma once

#include <signal.h>
#include <sys/types.h>

#include <vector>

#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

class CommandParent {
 public:
  struct Signal {
    int number = 0;
    bool typed = false;  // a key at the terminal, which has reached the whole process group
    pid_t sender = 0;
  };

  CommandParent();  // throws CommandFailed and std::system_error

  static sigset_t heldBack();
  int signals() const { return signals_.get(); }  // readable after one of them, and when a child has ended
  std::vector<Signal> takeSignals() const;        // without SIGCHLD

  // After a supervisor was killed. `supervisors`: those that still run.
  void killOrphans(std::vector<pid_t> supervisors) const;

 private:
  OwnedDescriptor signals_;
  std::vector<pid_t> inherited_;  // children from before this program took the place of another
};

}  // namespace clusterkit::cli
