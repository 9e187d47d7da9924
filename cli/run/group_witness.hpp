// Distinguishes a signal to this process alone from a signal to its whole process group.
#pragma once

#include <sys/types.h>

#include <cstdint>

#include "os/owned_descriptor.hpp"

namespace clusterkit::cli {

// The kernel does not tell the two apart. So GroupWitness forks a second process into the group, which gets
// only the signals that are sent to the group.
class GroupWitness {
 public:
  // The signals of interest must already be blocked. If the witness cannot be started, sawToo() returns
  // false.
  GroupWitness();
  ~GroupWitness();
  GroupWitness(const GroupWitness&) = delete;
  GroupWitness& operator=(const GroupWitness&) = delete;

  // Returns whether the witness has got the same signal. Call it once for each signal that this process gets.
  // Returns false if the witness does not respond within a second.
  bool sawToo(int signal, pid_t sender);

 private:
  pid_t process_ = -1;
  OwnedDescriptor socket_;
  std::uint32_t requests_ = 0;
};

}  // namespace clusterkit::cli
