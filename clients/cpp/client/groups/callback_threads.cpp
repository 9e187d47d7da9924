#include "clients/cpp/client/groups/callback_threads.hpp"

#include <system_error>
#include <utility>

namespace clusterkit {
namespace {

constexpr std::size_t kMaxCallsPerKey = 256;

thread_local const CallbackThreads* servedCallbacks = nullptr;

}  // namespace

CallbackThreads::CallbackThreads()
    : first_([this] {
        std::unique_lock guard(mutex_);
        while (!ending_) {
          serve(guard);
          changed_.wait(guard, [this] { return ending_ || !ready_.empty(); });
        }
      }) {}

CallbackThreads::~CallbackThreads() {
  {
    std::unique_lock guard(mutex_);
    changed_.wait(guard, [this] { return calls_.empty() && helpers_.empty(); });
    ending_ = true;
  }
  changed_.notify_all();
  first_.join();
  if (ended_.joinable()) ended_.join();
}

bool CallbackThreads::post(const std::string& key, Call call) {
  const std::lock_guard guard(mutex_);
  std::deque<Call>& calls = calls_[key];
  if (calls.size() >= kMaxCallsPerKey) return false;
  calls.push_back(std::move(call));
  if (calls.size() == 1) ready_.push_back(key);
  wakeOrStartThread();
  return true;
}

void CallbackThreads::awaitIdle() {
  std::unique_lock guard(mutex_);
  changed_.wait(guard, [this] { return calls_.empty(); });
}

bool CallbackThreads::isCurrent() const { return servedCallbacks == this; }

// Runs calls until none is ready. Each thread summons the next one before it may block, so quick calls share
// a few threads.
void CallbackThreads::serve(std::unique_lock<std::mutex>& guard) {
  servedCallbacks = this;
  while (!ready_.empty()) {
    const auto calls = calls_.find(ready_.front());
    ready_.pop_front();
    Call call = std::move(calls->second.front());
    --free_;
    wakeOrStartThread();
    guard.unlock();
    call();
    call = nullptr;
    guard.lock();
    ++free_;
    calls->second.pop_front();
    if (calls->second.empty())
      calls_.erase(calls);
    else
      ready_.push_back(calls->first);
  }
  changed_.notify_all();
}

void CallbackThreads::wakeOrStartThread() {
  if (ready_.empty()) return;
  if (free_ > 0) return changed_.notify_all();
  const auto self = helpers_.emplace(helpers_.end());
  try {
    *self = std::thread([this, self] {
      std::unique_lock guard(mutex_);
      serve(guard);
      --free_;
      std::thread before = std::exchange(ended_, std::move(*self));
      helpers_.erase(self);
      guard.unlock();
      if (before.joinable()) before.join();
    });
    ++free_;
  } catch (const std::system_error&) {
    helpers_.erase(self);  // The call waits for an existing thread.
  }
}

}  // namespace clusterkit
