// Tells a signal to this process alone from a signal to its whole process group. The kernel does not, so a second process
// waits in the group: it gets the signals of the second kind only.
#pragma once

#include <sys/types.h>

#include <cstdint>

#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

class GroupWitness {
 public:
  // The signals of interest are blocked already. Without a process or a descriptor for the witness, sawToo() is false.
  GroupWitness();
  ~GroupWitness();
  GroupWitness(const GroupWitness&) = delete;
  GroupWitness& operator=(const GroupWitness&) = delete;

  // Once for each signal that this process has got. False if the witness does not respond within a second.
  bool sawToo(int signal, pid_t sender);

 private:
  pid_t process_ = -1;
  OwnedDescriptor socket_;
  std::uint32_t requests_ = 0;
};

}  // namespace clusterkit::cli
