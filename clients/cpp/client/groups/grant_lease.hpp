// Until when one grant may be worked on, by CLOCK_BOOTTIME. Any thread.
#pragma once

#include <clusterkit/types.hpp>
#include <mutex>

#include "os/alarm.hpp"
#include "os/fork.hpp"

namespace clusterkit {

class GrantLease {
 public:
  GrantLease(MonotonicTime stopsAt, MonotonicTime endsAt) : stopsAt_(stopsAt), endsAt_(endsAt) {}

  bool isInherited() const { return !process_.isThis(); }  // then nothing else may be called

  // Once false, it stays false: the caller has ended its work.
  bool held() {
    const std::lock_guard guard(mutex_);
    over_ = over_ || bootNow() >= stopsAt_;
    return !over_;
  }
  MonotonicTime endsAt() const {
    const std::lock_guard guard(mutex_);
    return endsAt_;
  }

  // False: it is over, and only its end is later now.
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
  mutable std::mutex mutex_;  // guards what follows
  MonotonicTime stopsAt_, endsAt_;
  bool over_ = false;
};

}  // namespace clusterkit
