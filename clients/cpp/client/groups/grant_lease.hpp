// The lease of one grant.
#pragma once

#include <clusterkit/types.hpp>
#include <mutex>

#include "os/alarm.hpp"
#include "os/fork.hpp"

namespace clusterkit {

// GrantLease says until when a grant may be worked on. Work must be told to stop at `stopsAt`, and have ended
// at `endsAt`. Both are on CLOCK_BOOTTIME. Any thread may use it.
class GrantLease {
 public:
  GrantLease(MonotonicTime stopsAt, MonotonicTime endsAt) : stopsAt_(stopsAt), endsAt_(endsAt) {}

  // Returns true in the child of a fork, where no other function may be called.
  bool isInherited() const { return !process_.isThis(); }

  // Returns true while work may continue. Once false, it stays false, because the caller may have ended its
  // work.
  bool held() {
    const std::lock_guard guard(mutex_);
    over_ = over_ || bootNow() >= stopsAt_;
    return !over_;
  }
  MonotonicTime endsAt() const {
    const std::lock_guard guard(mutex_);
    return endsAt_;
  }

  // Sets new times. Returns false if the grant was already over; then it stays over, and only endsAt() moves.
  bool renew(MonotonicTime stopsAt, MonotonicTime endsAt) {
    const std::lock_guard guard(mutex_);
    stopsAt_ = stopsAt;
    endsAt_ = endsAt;
    return !over_;
  }
  void stop() {
    const std::lock_guard guard(mutex_);
    over_ = true;
  }

 private:
  const OwningProcess process_;
  // The mutex guards the members below.
  mutable std::mutex mutex_;
  MonotonicTime stopsAt_, endsAt_;
  bool over_ = false;
};

}  // namespace clusterkit
