// Work that a store does before it or its embedded node stops, whichever comes first.
#pragma once

#include <functional>
#include <mutex>
#include <utility>

namespace clusterkit {

// StopHook calls its function at most once. Any thread may use it. When run() or cancel() returns, the
// function is not running and never will, so what it refers to may be destroyed.
class StopHook {
 public:
  explicit StopHook(std::function<void()> function) : function_(std::move(function)) {}

  void run() {
    const std::lock_guard lock(mutex_);
    if (const auto function = std::exchange(function_, nullptr)) function();
  }
  void cancel() {
    const std::lock_guard lock(mutex_);
    function_ = nullptr;
  }

 private:
  std::mutex mutex_;
  std::function<void()> function_;  // guarded by mutex_
};

}  // namespace clusterkit
