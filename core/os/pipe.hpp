// Pipes, and a flag that wakes a poll. All descriptors are close-on-exec, so no started program inherits
// them.
#pragma once

#include "os/owned_descriptor.hpp"

namespace clusterkit {

struct Pipe {
  OwnedDescriptor read, write;
};

// Creates a pipe. Both ends have numbers above 3, so they can be moved to a child's 0 to 3 in any order, even
// in a process that was started without standard streams. Throws std::system_error.
Pipe makePipe();

void setNonBlocking(const OwnedDescriptor& descriptor);  // Throws std::system_error.

// WakeFlag is a flag that poll can wait for, and that any thread can raise. The constructor throws
// std::system_error.
class WakeFlag {
 public:
  WakeFlag();
  void raise();  // [any]
  void lower();
  int descriptor() const { return event_.get(); }  // It is readable while the flag is raised.

 private:
  OwnedDescriptor event_;
};

}  // namespace clusterkit
