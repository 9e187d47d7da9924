#include "cluster/replication/state_age.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {

StateAge::StateAge(EventLoop& loop, Clock clock, Barrier barrier)
    : loop_(loop), clock_(std::move(clock)), barrier_(std::move(barrier)) {}

// An outside engine confirms reads during an election too, so only an idle node waits for a leader.
void StateAge::tick(bool hasLeader) {
  const MonotonicTime now = clock_();
  if (asked_.exchange(false)) idleAt_ = now + kIdleAfter;
  const bool idle = now >= idleAt_;
  idle_ = idle;
  if (!idle || (hasLeader && now >= nextIdleProbe_)) probe();
}

void StateAge::probe() {
  const MonotonicTime began = clock_();
  nextIdleProbe_ = began + kIdleInterval;
  barrier_([this, began, alive = lifetime_.watch()](Epoch epoch) {
    if (alive.expired()) return;
    confirmedEpoch_ = epoch;
    confirmedAt_ = std::max(confirmedAt_.load(), began);
  });
}

// Only the first caller after a tick writes, so busy threads do not contend for the cache line.
std::optional<Duration> StateAge::age(std::optional<Epoch> shown) {
  if (!asked_ && !asked_.exchange(true) && idle_) loop_.post(lifetime_.guard([this] { probe(); }));
  const MonotonicTime confirmedAt = confirmedAt_;
  if (confirmedAt == kNever || (shown && *shown < confirmedEpoch_.load())) return std::nullopt;
  return clock_() - confirmedAt;
}

}  // namespace clusterkit
