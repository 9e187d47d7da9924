// Measures how far this node's published state may lag behind the cluster. The age is the time since the
// start of the last read barrier that completed, so the state has every change that is older. A heartbeat
// would prove less: it may come from a deposed leader, wait in a socket, or announce entries that are not
// applied.
//
// Barriers are frequent only while somebody asks for the age. Those of an idle node take the place of the
// ServingMonitor's read probes. A barrier that fails lets the age grow; the monitor reports the cause.
//
// Use it only on the node loop, except for age(). Barriers may complete after its destruction.
#pragma once

#include <atomic>
#include <functional>
#include <optional>

#include "base/lifetime.hpp"
#include "clusterkit/types.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

class StateAge {
 public:
  static constexpr Duration kIdleInterval = std::chrono::seconds(1);
  // Each tick sends a barrier for this long after a call of age().
  static constexpr Duration kIdleAfter = std::chrono::milliseconds(500);

  // The clock is read on any thread, and should continue while the machine is suspended.
  using Clock = std::function<MonotonicTime()>;
  // A Barrier calls `confirmed` only if it succeeds, with the epoch of the map that is published by then.
  using Confirmed = std::function<void(Epoch)>;
  using Barrier = std::function<void(Confirmed confirmed)>;

  // `loop` must outlive this object.
  StateAge(EventLoop& loop, Clock clock, Barrier barrier);

  // Sends a barrier if one is due. Call it several times per second.
  void tick(bool hasLeader);
  // Sends a barrier now.
  void probe();

  // [any] Returns the age of a state that the caller has read, and whose map has the epoch `shown`, or else
  // of any state that it reads next. Returns nullopt before the first barrier has completed, and if that map
  // was replaced before the last one completed.
  std::optional<Duration> age(std::optional<Epoch> shown = {});

 private:
  static constexpr MonotonicTime kNever = MonotonicTime::min();

  EventLoop& loop_;
  const Clock clock_;
  const Barrier barrier_;
  MonotonicTime nextIdleProbe_ = kNever, idleAt_ = kNever;
  std::atomic<bool> asked_{false}, idle_{false};
  // The epoch is written before the time, and read after it.
  std::atomic<Epoch> confirmedEpoch_{Epoch()};
  std::atomic<MonotonicTime> confirmedAt_{kNever};
  Lifetime lifetime_;
};

}  // namespace clusterkit
