#include "leftovers.hpp"

#include <poll.h>
#include <signal.h>

namespace clusterkit::script {
namespace {

constexpr int kLookMillis = 5;

// Sends the signal again and again. False: some process is still there after `limit`.
bool emptiesWithin(const ProcessSession& session, int signal, std::chrono::milliseconds limit) {
  const auto end = std::chrono::steady_clock::now() + limit;
  while (session.signal(signal)) {
    if (std::chrono::steady_clock::now() >= end) return false;
    ::poll(nullptr, 0, kLookMillis);
  }
  return true;
}

}  // namespace

// Once the session is empty its number is free, but comes round only after all others have been given out, which
// takes far longer than one look.
void endLeftovers(const ProcessSession& session, std::chrono::milliseconds grace) {
  if (session.signal(SIGTERM) && !emptiesWithin(session, 0, grace)) emptiesWithin(session, SIGKILL, grace);
}

}  // namespace clusterkit::script
