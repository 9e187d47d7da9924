// Ends the processes that a script leaves running.
#pragma once

#include <chrono>
#include <functional>

namespace clusterkit::script {

// Sends a signal to a set of processes. Returns false if none of them exists.
using SignalAll = std::function<bool(int number)>;

// Ends a process group or session whose leader has exited and was reaped. Sends SIGTERM to the remaining
// processes, and SIGKILL to those that still exist after `grace`. Blocks for up to twice `grace`, and returns
// at once if no process is left.
void endLeftovers(const SignalAll& signalAll, std::chrono::milliseconds grace);

}  // namespace clusterkit::script
