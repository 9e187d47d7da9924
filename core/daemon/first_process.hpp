// Lets the daemon run as process 1 of a container, which inherits all orphaned processes.
#pragma once

namespace clusterkit {

// Does nothing unless this is process 1. Process 1 forks, and the call returns only in the child. The parent
// forwards signals, reaps all processes that end, and exits with the child's status. Call it before any
// thread is started. Throws std::system_error if the fork fails.
void forkIfPid1();

}  // namespace clusterkit
