// The daemon as process 1 of a container, to which the kernel gives all orphans.
#pragma once

namespace clusterkit {

// Does nothing in another process. Process 1 forks, and the call returns in the child. The parent passes signals on, waits for
// every process that ends, and ends as the child does. Before there is a thread. Throws std::system_error.
void stepAsideIfFirstProcess();

}  // namespace clusterkit
