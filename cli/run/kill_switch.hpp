// Lets the kernel kill other processes when this one dies, even by SIGKILL.
#pragma once

#include <sys/types.h>

#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

// KillSwitch holds both ends of a pipe, each set up to send SIGKILL in place of SIGIO when the other one is
// closed. The kernel closes them when this process exits. It refers to the target itself and not to its
// number, so a reused process id is safe.
//
// It is a second line of defense, and stays unarmed if no descriptor is free or the target has exited. This
// process must not fork while a switch exists.
class KillSwitch {
 public:
  // As for kill(), a negative `target` names a process group.
  explicit KillSwitch(pid_t target);
  ~KillSwitch();  // The target survives the destructor.
  KillSwitch(const KillSwitch&) = delete;
  KillSwitch& operator=(const KillSwitch&) = delete;

 private:
  OwnedDescriptor read_, write_;
};

}  // namespace clusterkit::cli
