#include "support/simulated_loop.hpp"

#include <algorithm>
#include <cstring>

namespace clusterkit {

namespace {
// Some moment of 2026 at which every simulation begins.
constexpr std::chrono::seconds simulationEpoch{1'767'225'600};
}  // namespace

Scheduler::Scheduler(std::uint64_t seed) : randomness_(seed) {}

void Scheduler::at(MonotonicTime when, Task task) { schedule(when, nullptr, std::move(task)); }

Scheduler::Ticket Scheduler::schedule(MonotonicTime when, SimulatedLoop* loop, Task&& task) {
  if (free_.empty()) {
    free_.push_back(static_cast<std::uint32_t>(slots_.size()));
    slots_.push_back(std::make_unique<Slot>());
  }
  const std::uint32_t index = free_.back();
  free_.pop_back();
  Slot& slot = *slots_[index];
  slot.loop = loop;
  slot.task = std::move(task);
  enqueue(index, std::max(when, now_));
  return (Ticket{slot.generation} << 32) + index + 1;
}

void Scheduler::enqueue(std::uint32_t index, MonotonicTime when) {
  slots_[index]->when = when;
  order_.add(numberOf(when), index);
}

bool Scheduler::cancel(Ticket ticket) {
  const auto index = static_cast<std::uint32_t>(ticket) - 1;
  if (index >= slots_.size() || slots_[index]->generation != ticket >> 32) return false;
  const Task dropped = takeOut(index);  // its members may schedule or cancel
  return true;
}

Task Scheduler::takeOut(std::uint32_t index) {
  Slot& slot = *slots_[index];
  order_.remove(numberOf(slot.when), index);
  ++slot.generation;
  slot.loop = nullptr;
  free_.push_back(index);
  return std::move(slot.task);
}

void Scheduler::dropAllOf(const SimulatedLoop* loop) {
  if (running_ == loop) running_ = nullptr;  // a node that is destroyed inside its own event
  for (bool found = true; found;) {
    std::vector<Task> dropped;  // a dropped task's members may schedule or cancel
    for (std::uint32_t slot = 0; slot < slots_.size(); ++slot)
      if (slots_[slot]->loop == loop) dropped.push_back(takeOut(slot));
    found = !dropped.empty();
  }
}

bool Scheduler::step() {
  if (order_.empty()) return false;
  advance();
  return true;
}

// To the next event. That of a frozen loop waits, still of the same ticket, behind what is due by then.
void Scheduler::advance() {
  now_ = timeOf(order_.nextTime());
  const std::uint32_t index = order_.take();
  const SimulatedLoop* const loop = slots_[index]->loop;
  if (loop != nullptr && now_ < loop->frozenUntil_)
    enqueue(index, loop->frozenUntil_);
  else
    run(index);
}

void Scheduler::run(std::uint32_t index) {
  Slot& slot = *slots_[index];  // stays where it is, whatever the task schedules
  SimulatedLoop* const loop = std::exchange(slot.loop, nullptr);
  ++slot.generation;
  ++eventsRun_;
  const SimulatedLoop* const before = running_;
  running_ = loop;
  slot.task();
  slot.task.reset();
  free_.push_back(index);
  if (loop != nullptr && running_ == loop) loop->runTurnEnd();
  running_ = before;
}

void Scheduler::runFor(Duration span) {
  const MonotonicTime end = now_ + span;
  while (isDueBy(end)) advance();
  now_ = end;
}

SimulatedLoop::SimulatedLoop(Scheduler& scheduler) : scheduler_(scheduler) {}

SimulatedLoop::~SimulatedLoop() { scheduler_.dropAllOf(this); }

void SimulatedLoop::post(Task task) { scheduler_.schedule(now(), this, std::move(task)); }

void SimulatedLoop::atTurnEnd(Task task) {
  if (scheduler_.running_ == this)
    turnEnd_.push_back(std::move(task));
  else
    post(std::move(task));  // outside of events there is no turn that could end
}

TimerId SimulatedLoop::timerAt(MonotonicTime when, Task task) {
  return TimerId(scheduler_.schedule(when, this, std::move(task)));
}

// As late as it may be, which is what must be borne.
TimerId SimulatedLoop::patientTimerAt(MonotonicTime when, Duration slack, Task task) {
  return timerAt(when + slack, std::move(task));
}

bool SimulatedLoop::cancel(TimerId timer) { return scheduler_.cancel(timer.value); }

WallTime SimulatedLoop::wall() const {
  return WallTime(simulationEpoch + scheduler_.now().time_since_epoch() + wallShift_);
}

void SimulatedLoop::random(void* out, std::size_t bytes) {
  auto* at = static_cast<std::byte*>(out);
  while (bytes > 0) {
    const std::uint64_t word = scheduler_.randomness()();
    const std::size_t n = std::min(bytes, sizeof word);
    std::memcpy(at, &word, n);
    at += n;
    bytes -= n;
  }
}

bool SimulatedLoop::onLoop() const { return scheduler_.running_ == this || scheduler_.running_ == nullptr; }

void SimulatedLoop::runTurnEnd() {
  if (turnEnd_.empty()) return;
  std::vector<Task> ending;
  ending.swap(turnEnd_);
  for (Task& task : ending) {
    task();
    task.reset();
  }
  // What the end of the turn has gathered anew belongs to another turn.
  for (Task& task : turnEnd_) post(std::move(task));
  turnEnd_.clear();
}

}  // namespace clusterkit
