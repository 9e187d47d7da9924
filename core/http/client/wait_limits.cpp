#include "http/client/wait_limits.hpp"

#include <poll.h>

#include <algorithm>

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
  using std::chrono::milliseconds;
  const WaitLimits wait = silence ? within(*silence, "timed out") : *this;
  pollfd awaited[] = {{descriptor, events, 0}, {abort != nullptr ? abort->descriptor() : -1, POLLIN, 0}};
  while (awaited[0].revents == 0) {
    check();
    wait.check();
    const milliseconds left = std::chrono::ceil<milliseconds>(wait.deadline - Clock::now());
    ::poll(awaited, 2, static_cast<int>(std::clamp(left, milliseconds(0), milliseconds(60'000)).count()));
  }
}

}  // namespace clusterkit::http
