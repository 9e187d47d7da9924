// Lets the kernel kill other processes when this one dies, even by SIGKILL.
#pragma once

#include <sys/types.h>

#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

// KillSwitch holds both ends of a pipe. Each end is set up to send SIGKILL to the target, in place of SIGIO,
// when the other end is closed. The kernel closes both when this process exits. It remembers the target
// process and not its id, so a reused process id is safe.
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
