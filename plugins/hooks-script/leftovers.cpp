#include "leftovers.hpp"

#include <poll.h>
#include <signal.h>

namespace clusterkit::script {
namespace {

constexpr int kLookMillis = 5;

// Sends the signal repeatedly. Returns false if a process still exists after `limit`.
bool emptiesWithin(const SignalAll& signalAll, int signal, std::chrono::milliseconds limit) {
  const auto end = std::chrono::steady_clock::now() + limit;
  while (signalAll(signal)) {
    if (std::chrono::steady_clock::now() >= end) return false;
    ::poll(nullptr, 0, kLookMillis);
  }
  return true;
}

}  // namespace

// The group's id is free once all its processes have exited. The kernel reuses it only after all other ids,
// which takes far longer than the pause between two signals.
void endLeftovers(const SignalAll& signalAll, std::chrono::milliseconds grace) {
  if (signalAll(SIGTERM) && !emptiesWithin(signalAll, 0, grace)) emptiesWithin(signalAll, SIGKILL, grace);
}

}  // namespace clusterkit::script
