// One worker thread that exists only while it has work, so an idle node does not pay for it. Tasks run in the
// order in which they were given. The queue has no limit: callers bound what they submit. Thread-safe.
#pragma once

#include <deque>
#include <mutex>
#include <thread>

#include "runtime/event_loop.hpp"

namespace clusterkit {

class OnDemandWorker final : public Workers {
 public:
  // `name` is the thread's name: a literal of at most 15 characters.
  explicit OnDemandWorker(const char* name) : name_(name) {}
  // Waits for the running task and drops the others.
  ~OnDemandWorker() override;
  OnDemandWorker(const OnDemandWorker&) = delete;
  OnDemandWorker& operator=(const OnDemandWorker&) = delete;

  // Returns false if the system cannot start a thread.
  bool tryRun(Task work) override;

 private:
  void serve();

  const char* const name_;
  std::mutex mutex_;
  std::deque<Task> queue_;
  bool serving_ = false;  // It is true while the thread will look at the queue again.
  std::thread thread_;
};

}  // namespace clusterkit
