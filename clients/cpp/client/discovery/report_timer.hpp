// Runs the reports of many registrations on a few threads.
#pragma once

#include <clusterkit/types.hpp>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>

namespace clusterkit {

// ReportTimer runs tasks that may block, in the order of their times. One thread runs them for as long as it
// keeps up. The later a task is, the more others may still be running when it starts, so a task that hangs
// delays the others only briefly. Any thread may use the timer. A shared_ptr must own it, and its threads
// keep it alive until stop().
class ReportTimer : public std::enable_shared_from_this<ReportTimer> {
 public:
  // A task must not throw.
  using Task = std::function<void()>;
  using Ticket = std::pair<MonotonicTime, std::uint64_t>;

  // No task starts while this many are running outside a Callback. That bounds the connections.
  static constexpr std::size_t kMaxRequests = 32;

  // A task has a Callback while it runs the program's code, which may never return.
  class Callback {
   public:
    explicit Callback(ReportTimer& timer);
    ~Callback();
    Callback(const Callback&) = delete;
    Callback& operator=(const Callback&) = delete;

   private:
    ReportTimer& timer_;
  };

  // Schedules `task`. From now on, no task is held back for longer than `maxDelay`, except by kMaxRequests.
  // Throws std::system_error if the timer has no thread and cannot start one.
  Ticket add(MonotonicTime due, Duration maxDelay, Task task);
  // Schedules the next run of a task. Only that task may call it, just before it returns.
  Ticket repeat(MonotonicTime due, Task task);
  // Drops the task, unless it has started.
  void cancel(const Ticket& ticket);
  // Ends the threads, and waits for them unless a task is in a Callback. Cancel all tasks first.
  void stop();

 private:
  using Threads = std::list<std::thread>;

  // These functions need the mutex.
  Ticket insert(MonotonicTime due, Task task);
  void startThread();
  MonotonicTime nextStart() const;
  void runFirst(std::unique_lock<std::mutex>& guard);

  void work(Threads::iterator self);

  // The mutex guards the members below.
  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<Ticket, Task> tasks_;
  std::uint64_t tickets_ = 0;
  Duration maxDelay_ = Duration::max();
  std::size_t running_ = 0, inCallbacks_ = 0;
  bool stopped_ = false;
  Threads threads_;
  // This is the last thread that was no longer needed. The next such thread joins it.
  std::thread ended_;
};

}  // namespace clusterkit
