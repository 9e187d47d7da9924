#include "runtime/timer.hpp"

namespace clusterkit {

void LoopTimer::startAt(MonotonicTime when, Duration slack) {
  cancel();
  firesBy_ = when + slack;
  Task fire = [this] {
    id_ = {};
    callback_();
  };
  id_ = slack == Duration() ? loop_.timerAt(when, std::move(fire))
                            : loop_.patientTimerAt(when, slack, std::move(fire));
}

void LoopTimer::startNoLaterThan(MonotonicTime when, Duration slack) {
  if (when == MonotonicTime::max() || (pending() && firesBy_ <= when + slack)) return;
  startAt(when, slack);
}

void LoopTimer::cancel() {
  if (pending()) loop_.cancel(std::exchange(id_, {}));
}

}  // namespace clusterkit
