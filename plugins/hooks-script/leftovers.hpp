// What a script leaves running when it ends.
#pragma once

#include <chrono>
#include <functional>

namespace clusterkit::script {

// Sends a signal to some processes. False: none is there.
using SignalAll = std::function<bool(int number)>;

// For a group or a session whose leader has ended and been waited for: SIGTERM to whoever is left, SIGKILL to those that
// are there after `grace`. Returns at once when nobody is left.
void endLeftovers(const SignalAll& signalAll, std::chrono::milliseconds grace);

}  // namespace clusterkit::script
