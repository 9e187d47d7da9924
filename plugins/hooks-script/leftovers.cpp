#include "leftovers.hpp"

#include <poll.h>
#include <signal.h>

namespace clusterkit::script {
namespace {

constexpr int kLookMillis = 5;

// Sends the signal again and again. False: some process is still there after `limit`.
bool emptiesWithin(const SignalAll& signalAll, int signal, std::chrono::milliseconds limit) {
  const auto end = std::chrono::steady_clock::now() + limit;
  while (signalAll(signal)) {
    if (std::chrono::steady_clock::now() >= end) return false;
    ::poll(nullptr, 0, kLookMillis);
  }
  return true;
}

}  // namespace

// Once they have all ended their number is free, but comes round only after all others have been given out, which
// takes far longer than one look.
void endLeftovers(const SignalAll& signalAll, std::chrono::milliseconds grace) {
  if (signalAll(SIGTERM) && !emptiesWithin(signalAll, 0, grace)) emptiesWithin(signalAll, SIGKILL, grace);
}

}  // namespace clusterkit::script
