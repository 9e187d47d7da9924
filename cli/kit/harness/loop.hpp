// The node loop of a rule, in real or in simulated time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "runtime/descriptor_poll.hpp"
#include "runtime/timer_queue.hpp"
#include "runtime/workers.hpp"

namespace clusterkit::kit {

using Condition = std::function<bool()>;

// Loop runs the tasks, timers and descriptor watches of all instances of a trial. It has no thread of its
// own: it runs on the thread that created it, and only while the rule waits in one of its functions. A rule
// can therefore be written as sequential code. Simulated time jumps to the next timer when nothing is to do.
//
// Other threads may call only the functions marked [any]. A time is a number of nanoseconds.
class Loop {
 public:
  enum class Time : std::uint8_t { Real, Simulated };

  // `timeout` limits each await() and retry() in real time. In simulated time, the limit is always 60 s.
  Loop(Time time, Duration timeout);
  ~Loop();

  bool simulated() const { return time_ == Time::Simulated; }
  Duration timeout() const { return timeout_; }
  bool onLoop() const { return std::this_thread::get_id() == thread_; }  // [any]
  std::uint64_t now() const;                                             // [any]
  // Returns the time at which `delay` will have passed.
  std::uint64_t in(Duration delay) const { return now() + static_cast<std::uint64_t>(delay.count()); }

  void post(Task task);  // Runs the task in the loop's next turn. [any]
  // Runs `work` on a worker, or on the loop in simulated time. Returns false if the queue is full. [any]
  bool offload(Task work);
  // Runs the task at the time `when`. Returns the timer's ID for cancel().
  std::uint64_t at(std::uint64_t when, Task task);
  // Returns false if the timer has already fired or been cancelled.
  bool cancel(std::uint64_t timer) { return timers_.cancel(TimerId(timer)); }
  DescriptorWatch& descriptors() { return descriptors_; }

  // Runs the loop until `done` returns true. Returns false if `limit` passes first.
  bool runUntil(const Condition& done, Duration limit);
  void runFor(Duration time);
  // Runs the loop until `done` returns true. After timeout(), fails the rule with "waited 30s for <what>".
  void await(const Condition& done, const std::string& what);
  // Works like await(), but the rule continues after the breach. Returns whether `done` has become true.
  bool expect(const Condition& done, const std::string& what);
  // Works like await(), and also calls `attempt` at once and after each `pause`.
  void retry(const std::function<void()>& attempt, Duration pause, const Condition& done,
             const std::string& what);

 private:
  // Runs one turn. If nothing is posted, it first waits for work, at most until the time `until`.
  void turn(std::uint64_t until);
  std::string waitedFor(const std::string& what) const;

  const Time time_;
  const Duration timeout_;
  const std::thread::id thread_ = std::this_thread::get_id();
  std::uint64_t simulatedNow_;
  TimerQueue timers_;
  DescriptorPoll descriptors_;
  std::mutex mutex_;  // The mutex guards the two members below.
  std::vector<Task> posted_;
  // The workers start with the first offload() in real time.
  std::unique_ptr<ThreadWorkers> workers_;
};

}  // namespace clusterkit::kit
