// Whole clusters in one thread: a Scheduler owns virtual time and the order of everything; each node has a
// SimulatedLoop on it. Events run in the order of (time, moment of scheduling), so one seed gives one
// history. Nothing here may be touched from a second thread.
#pragma once

#include <algorithm>
#include <memory>
#include <random>
#include <vector>

#include "runtime/event_loop.hpp"
#include "support/event_order.hpp"

namespace clusterkit {

class SimulatedLoop;

class Scheduler {
 public:
  explicit Scheduler(std::uint64_t seed);
  Scheduler(const Scheduler&) = delete;
  Scheduler& operator=(const Scheduler&) = delete;

  MonotonicTime now() const { return now_; }
  std::mt19937_64& randomness() { return randomness_; }
  // Events run so far: equal for equal seeds, a cheap check that a history was repeated.
  std::uint64_t eventsRun() const { return eventsRun_; }

  // Schedules an event that belongs to no node: a fault, a client, a network's delivery.
  void at(MonotonicTime when, Task task);
  void after(Duration delay, Task task) { schedule(now_ + delay, nullptr, std::move(task)); }

  // Runs the next event, moving time to it. False when nothing is left.
  bool step();
  // Runs until the condition holds (checked after every event); false when `limit` of virtual time has passed
  // first or nothing is left to run.
  template <class Condition>
  bool runUntil(const Condition& condition, Duration limit) {
    const MonotonicTime end = now_ + limit;
    while (!condition()) {
      if (!isDueBy(end)) return false;
      advance();
    }
    return true;
  }
  // Runs everything that is due within the next `span`; afterwards now() has advanced by exactly that.
  void runFor(Duration span);

 private:
  friend class SimulatedLoop;
  // Events lie in slots that are used again. A ticket names one event: slot and generation.
  using Ticket = std::uint64_t;
  struct Slot {
    SimulatedLoop* loop = nullptr;  // null: belongs to no node, or runs already
    MonotonicTime when;             // while it waits
    Task task;
    std::uint32_t generation = 1;
  };

  Ticket schedule(MonotonicTime when, SimulatedLoop* loop, Task&& task);
  bool cancel(Ticket ticket);
  bool isDueBy(MonotonicTime end) const { return !order_.empty() && timeOf(order_.nextTime()) <= end; }
  void advance();
  void run(std::uint32_t slot);
  void dropAllOf(const SimulatedLoop* loop);
  void enqueue(std::uint32_t slot, MonotonicTime when);
  Task takeOut(std::uint32_t slot);
  static MonotonicTime timeOf(EventOrder::Time time) {
    return MonotonicTime(Duration(static_cast<Duration::rep>(time)));
  }
  static EventOrder::Time numberOf(MonotonicTime time) {
    return static_cast<EventOrder::Time>(time.time_since_epoch().count());
  }

  MonotonicTime now_{};
  std::uint64_t eventsRun_ = 0;
  std::vector<std::unique_ptr<Slot>> slots_;  // each stays where it is while its task runs
  std::vector<std::uint32_t> free_;
  EventOrder order_;  // of the slots that wait
  std::mt19937_64 randomness_;
  const SimulatedLoop* running_ = nullptr;
};

// One node's view. Destroying it is the node's crash: whatever it had scheduled never runs.
class SimulatedLoop final : public EventLoop {
 public:
  explicit SimulatedLoop(Scheduler& scheduler);
  ~SimulatedLoop() override;
  SimulatedLoop(const SimulatedLoop&) = delete;
  SimulatedLoop& operator=(const SimulatedLoop&) = delete;

  void post(Task task) override;
  void atTurnEnd(Task task) override;
  TimerId timerAt(MonotonicTime when, Task task) override;
  TimerId patientTimerAt(MonotonicTime when, Duration slack, Task task) override;
  bool cancel(TimerId timer) override;
  MonotonicTime now() const override { return scheduler_.now(); }
  MonotonicTime coarseNow() const override { return scheduler_.now(); }
  WallTime wall() const override;
  void random(void* out, std::size_t bytes) override;
  // True inside a task of this loop and outside of all nodes' tasks (a test that sets things up, a scheduled
  // fault); false inside another node's task, so that nodes which touch each other directly are found.
  bool onLoop() const override;

  // Moves this node's wall clock against the others'; timers are not touched.
  void shiftWall(Duration by) { wallShift_ += by; }
  // The node stands still, like a process that is stopped or a machine that swaps: what is due meanwhile runs
  // afterwards, in its order.
  void freezeFor(Duration span) { frozenUntil_ = std::max(frozenUntil_, now() + span); }
  MonotonicTime frozenUntil() const { return frozenUntil_; }

 private:
  friend class Scheduler;
  void runTurnEnd();

  Scheduler& scheduler_;
  Duration wallShift_{0};
  MonotonicTime frozenUntil_{};
  std::vector<Task> turnEnd_;
};

}  // namespace clusterkit
