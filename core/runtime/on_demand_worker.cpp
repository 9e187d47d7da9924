#include "runtime/on_demand_worker.hpp"

#include <pthread.h>

#include <system_error>
#include <utility>

namespace clusterkit {

OnDemandWorker::~OnDemandWorker() {
  std::deque<Task> dropped;
  {
    const std::lock_guard lock(mutex_);
    dropped.swap(queue_);
  }
  if (thread_.joinable()) thread_.join();
}

bool OnDemandWorker::tryRun(Task work) {
  const std::lock_guard lock(mutex_);
  if (!serving_) {
    if (thread_.joinable()) thread_.join();  // it has left serve() and no longer needs the mutex
    try {
      thread_ = std::thread([this] { serve(); });
    } catch (const std::system_error&) {
      return false;
    }
    serving_ = true;
  }
  queue_.push_back(std::move(work));
  return true;
}

void OnDemandWorker::serve() {
  pthread_setname_np(pthread_self(), name_);
  std::unique_lock lock(mutex_);
  while (!queue_.empty()) {
    Task work = std::move(queue_.front());
    queue_.pop_front();
    lock.unlock();
    work();
    work.reset();
    lock.lock();
  }
  serving_ = false;
}

}  // namespace clusterkit
