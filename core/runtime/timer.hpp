// A timer of an EventLoop that belongs to its holder.
#pragma once

#include "runtime/event_loop.hpp"

namespace clusterkit {

// LoopTimer runs one callback on the loop, once per start. Its destructor cancels it, so the callback may
// capture the timer's owner without a liveness check. (Plugins have `Timer` of clusterkit/plugin.hpp.)
//
// Use and destroy it on the loop's thread, or while the loop does not run. The loop must outlive a timer that
// is pending. The timer is no longer pending when its callback runs, so the callback may start it again. The
// callback may also destroy the timer, provided that it uses none of its captures afterwards.
class LoopTimer {
 public:
  LoopTimer(EventLoop& loop, Task callback) : loop_(loop), callback_(std::move(callback)) {}
  LoopTimer(const LoopTimer&) = delete;
  LoopTimer& operator=(const LoopTimer&) = delete;
  ~LoopTimer() { cancel(); }

  // Fires once `when` has passed, in place of a pending start. With a `slack`, the timer wakes an idle loop
  // only at `when + slack`, and otherwise fires in the first turn after `when`.
  void startAt(MonotonicTime when, Duration slack = {});
  void startAfter(Duration delay, Duration slack = {}) { startAt(loop_.now() + delay, slack); }

  // Works like startAt(), but keeps a pending start that fires by `when + slack`. MonotonicTime::max() means
  // never, and changes nothing.
  void startNoLaterThan(MonotonicTime when, Duration slack = {});

  // Withdraws a pending start, if there is one.
  void cancel();

  bool pending() const { return static_cast<bool>(id_); }

 private:
  EventLoop& loop_;
  Task callback_;
  TimerId id_;             // The id is set exactly while the timer is pending.
  MonotonicTime firesBy_;  // A pending timer fires by this time.
};

}  // namespace clusterkit
