// The threads that run a worker's callbacks.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <string>
#include <thread>

namespace clusterkit {

// CallbackThreads runs calls that may block. Calls with the same key run in order. A call never waits for one
// with another key, unless the system cannot start a thread. One thread is permanent, and the others end when
// they have nothing to run. Any thread may use the object.
class CallbackThreads {
 public:
  // A call must not throw.
  using Call = std::function<void()>;

  CallbackThreads();
  // Waits until all posted calls have run.
  ~CallbackThreads();
  CallbackThreads(const CallbackThreads&) = delete;
  CallbackThreads& operator=(const CallbackThreads&) = delete;

  // Queues `call`. Returns false, and drops it, if 256 calls with this key are unfinished.
  bool post(const std::string& key, Call call);
  // Waits until all calls have run. It must not be called from one of them.
  void awaitIdle();
  // Returns true if the caller runs inside one of the calls.
  bool isCurrent() const;

 private:
  using Threads = std::list<std::thread>;
  void serve(std::unique_lock<std::mutex>& guard);
  void wakeOrStartThread();

  // The mutex guards the members below.
  std::mutex mutex_;
  std::condition_variable changed_;
  // For each key, either its first call is running, or the key is in ready_.
  std::map<std::string, std::deque<Call>> calls_;
  std::deque<std::string> ready_;
  // This many threads run no call now, and will look at ready_.
  std::size_t free_ = 1;
  bool ending_ = false;
  Threads helpers_;
  // This is the last helper that has ended. The next one to end joins it.
  std::thread ended_;
  std::thread first_;
};

}  // namespace clusterkit
