// The node loop of a rule, in real or in simulated time. It is the thread of the rule, and turns only while the rule
// waits for something, so a rule reads as a story.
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

class Loop {
 public:
  enum class Time : std::uint8_t { Real, Simulated };

  // `patience` is the longest wait in real time.
  Loop(Time time, Duration timeout);
  ~Loop();

  bool simulated() const { return time_ == Time::Simulated; }
  Duration timeout() const { return timeout_; }
  bool onLoop() const { return std::this_thread::get_id() == thread_; }  // [any]
  std::uint64_t now() const;                                             // [any] ns
  std::uint64_t in(Duration delay) const { return now() + static_cast<std::uint64_t>(delay.count()); }

  void post(Task task);     // [any]
  bool offload(Task work);  // [any] false: the queue is full
  std::uint64_t at(std::uint64_t when, Task task);
  bool cancel(std::uint64_t timer) { return timers_.cancel(TimerId(timer)); }
  DescriptorWatch& descriptors() { return descriptors_; }

  bool runUntil(const Condition& done, Duration limit);  // false: the limit came first
  void runFor(Duration time);
  // Fails the rule with "waited 30s for <what>".
  void await(const Condition& done, const std::string& what);
  // The same, and runs `attempt` at once and then after each `pause`.
  void retry(const std::function<void()>& attempt, Duration pause, const Condition& done,
             const std::string& what);

 private:
  void turn(std::uint64_t until);
  [[noreturn]] void giveUp(const std::string& what) const;

  const Time time_;
  const Duration timeout_;
  const std::thread::id thread_ = std::this_thread::get_id();
  std::uint64_t simulatedNow_;
  TimerQueue timers_;
  DescriptorPoll descriptors_;
  std::mutex mutex_;  // for the two below
  std::vector<Task> posted_;
  std::unique_ptr<ThreadWorkers> workers_;
};

}  // namespace clusterkit::kit
