// The lease of one grant.
#pragma once

#include <clusterkit/types.hpp>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "os/alarm.hpp"
#include "os/fork.hpp"
#include "os/pipe.hpp"

namespace clusterkit {

// Work that fails this many times in a row, however long each attempt ran, gives its partition back.
inline constexpr int kMaxFailedStarts = 4;

// GrantLease says until when a grant may be worked on. Work must be told to stop at `stopsAt`, and have ended
// at `endsAt`. Both are on CLOCK_BOOTTIME. Any thread may use it.
class GrantLease {
 public:
  // fail() raises `onFailure`.
  GrantLease(MonotonicTime stopsAt, MonotonicTime endsAt, std::shared_ptr<WakeFlag> onFailure)
      : onFailure_(std::move(onFailure)), stopsAt_(stopsAt), endsAt_(endsAt) {}

  // Returns true in the child of a fork, where no other function may be called.
  bool isInherited() const { return !process_.isThis(); }

  // Returns true while work may continue. Once false, it stays false, because the caller may have ended its
  // work.
  bool held() {
    const std::lock_guard guard(mutex_);
    over_ = over_ || bootNow() >= stopsAt_;
    return !over_ && !failure_;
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

  // Ends the grant as failed, unless it is already over.
  void fail(const std::string& reason) {
    const std::lock_guard guard(mutex_);
    if (over_ || failure_) return;
    failure_ = reason;
    onFailure_->raise();
  }
  std::optional<std::string> failure() const {
    const std::lock_guard guard(mutex_);
    return failure_;
  }
  void progress() {
    const std::lock_guard guard(mutex_);
    progressAt_ = bootNow();
  }
  MonotonicTime progressAt() const {
    const std::lock_guard guard(mutex_);
    return progressAt_;
  }

 private:
  const OwningProcess process_;
  const std::shared_ptr<WakeFlag> onFailure_;
  // The mutex guards the members below.
  mutable std::mutex mutex_;
  MonotonicTime stopsAt_, endsAt_, progressAt_ = bootNow();
  std::optional<std::string> failure_;
  bool over_ = false;
};

}  // namespace clusterkit
