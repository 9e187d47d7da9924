#include "clients/cpp/client/discovery/report_timer.hpp"

#include <algorithm>
#include <system_error>

#include "clients/cpp/client/thread_without_signals.hpp"

namespace clusterkit {
namespace {

// Each running task holds the next one back by this fraction of the maximum delay.
constexpr std::size_t kDelaySteps = 16;
// One thread runs the next task, and the other takes over if that task blocks.
constexpr std::size_t kMaxIdleThreads = 2;

}  // namespace

ReportTimer::Callback::Callback(ReportTimer& timer) : timer_(timer) {
  const std::lock_guard guard(timer_.mutex_);
  if (timer_.running_ - timer_.inCallbacks_++ == kMaxRequests) timer_.changed_.notify_all();
}

ReportTimer::Callback::~Callback() {
  const std::lock_guard guard(timer_.mutex_);
  --timer_.inCallbacks_;
}

ReportTimer::Ticket ReportTimer::add(MonotonicTime due, Duration maxDelay, Task task) {
  const std::lock_guard guard(mutex_);
  if (threads_.size() == running_) startThread();
  if (maxDelay < maxDelay_) {
    maxDelay_ = maxDelay;
    changed_.notify_all();
  }
  return insert(due, std::move(task));
}

ReportTimer::Ticket ReportTimer::repeat(MonotonicTime due, Task task) {
  const std::lock_guard guard(mutex_);
  return insert(due, std::move(task));
}

void ReportTimer::cancel(const Ticket& ticket) {
  std::unique_lock guard(mutex_);
  const auto dropped = tasks_.extract(ticket);
  guard.unlock();  // The task's destructor may use the timer.
}

void ReportTimer::stop() {
  std::unique_lock guard(mutex_);
  stopped_ = true;
  changed_.notify_all();
  Threads all = std::exchange(threads_, {});
  if (ended_.joinable()) all.push_back(std::move(ended_));
  const bool mayHang = inCallbacks_ > 0;
  guard.unlock();
  for (std::thread& thread : all)
    mayHang || thread.get_id() == std::this_thread::get_id() ? thread.detach() : thread.join();
}

ReportTimer::Ticket ReportTimer::insert(MonotonicTime due, Task task) {
  const auto inserted = tasks_.emplace(Ticket(due, ++tickets_), std::move(task)).first;
  if (inserted == tasks_.begin()) changed_.notify_all();
  return inserted->first;
}

void ReportTimer::startThread() {
  const auto self = threads_.emplace(threads_.end());
  try {
    *self = threadWithoutSignals([timer = shared_from_this(), self] { timer->work(self); });
  } catch (const std::system_error&) {
    threads_.erase(self);
    if (threads_.empty()) throw;  // Otherwise the tasks wait for an existing thread.
  }
}

MonotonicTime ReportTimer::nextStart() const {
  if (tasks_.empty() || running_ - inCallbacks_ >= kMaxRequests) return MonotonicTime::max();
  const auto steps = static_cast<Duration::rep>(std::min(running_, kDelaySteps));
  return tasks_.begin()->first.first + maxDelay_ / Duration::rep{kDelaySteps} * steps;
}

void ReportTimer::runFirst(std::unique_lock<std::mutex>& guard) {
  Task task = std::move(tasks_.extract(tasks_.begin()).mapped());
  if (++running_ == threads_.size() && !tasks_.empty()) startThread();
  guard.unlock();
  task();
  task = nullptr;
  guard.lock();
  --running_;
}

void ReportTimer::work(Threads::iterator self) {
  std::unique_lock guard(mutex_);
  while (!stopped_) {
    const MonotonicTime start = nextStart();
    if (start <= std::chrono::steady_clock::now()) {
      runFirst(guard);
    } else if (threads_.size() - running_ <= kMaxIdleThreads) {
      changed_.wait_until(guard, start);
    } else {
      std::thread before = std::exchange(ended_, std::move(*self));
      threads_.erase(self);
      changed_.notify_all();  // With fewer running tasks, the next one starts earlier.
      guard.unlock();
      if (before.joinable()) before.join();
      return;
    }
  }
}

}  // namespace clusterkit
