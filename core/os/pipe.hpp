// Pipes, and a flag that wakes a poll. All are made close-on-exec, so that no child of anybody inherits them.
#pragma once

#include "os/owned_descriptor.hpp"

namespace clusterkit {

struct Pipe {
  OwnedDescriptor read, write;
};

// Both ends have numbers above 3, so that they can be moved to a child's 0 to 3 in any order, even in a
// process that was started without standard streams. Throws std::system_error.
Pipe makePipe();

void setNonBlocking(const OwnedDescriptor& descriptor);  // throws std::system_error

// A flag that poll can wait for, raised from any thread. Throws std::system_error when it cannot be made.
class WakeFlag {
 public:
  WakeFlag();
  void raise();  // [any]
  void lower();
  int descriptor() const { return event_.get(); }  // readable while it is raised

 private:
  OwnedDescriptor event_;
};

}  // namespace clusterkit
