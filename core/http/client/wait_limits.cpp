#include "http/client/wait_limits.hpp"

#include <poll.h>

#include <algorithm>

#include "os/waits.hpp"

namespace clusterkit::http {

WaitLimits WaitLimits::within(Clock::duration time, const char* stepTooLate) const {
  return {std::min(deadline, Clock::now() + time), stepTooLate, abort, silence};
}

void WaitLimits::check() const {
  if (abort != nullptr && abort->aborted())
    throw ExchangeError(ExchangeError::Cause::Aborted, "the request was cancelled");
  if (Clock::now() >= deadline) throw ExchangeError(ExchangeError::Cause::TimedOut, tooLate);
}

void WaitLimits::await(int descriptor, short events) const {
  const WaitLimits wait = silence ? within(*silence, "timed out") : *this;
  pollfd awaited[] = {{descriptor, events, 0}, {abort != nullptr ? abort->descriptor() : -1, POLLIN, 0}};
  while (awaited[0].revents == 0) {
    check();
    wait.check();
    ::poll(awaited, 2, pollTimeout(wait.deadline - Clock::now(), std::chrono::minutes(1)));
  }
}

}  // namespace clusterkit::http
