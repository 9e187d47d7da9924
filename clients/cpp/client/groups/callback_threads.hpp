// Runs calls that may block. Those with one key run in order; no call waits for one with another key, unless the system has
// no thread left. One thread stays, and the others end when nothing waits. Any thread.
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

class CallbackThreads {
 public:
  using Call = std::function<void()>;  // does not throw

  CallbackThreads();
  ~CallbackThreads();  // runs what is left
  CallbackThreads(const CallbackThreads&) = delete;
  CallbackThreads& operator=(const CallbackThreads&) = delete;

  // False: too many calls with this key wait.
  bool post(const std::string& key, Call call);
  void awaitIdle();
  bool isCurrent() const;  // the caller is one of the calls

 private:
  using Threads = std::list<std::thread>;
  void serve(std::unique_lock<std::mutex>& guard);
  void summon();

  std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  std::map<std::string, std::deque<Call>> calls_;  // the first one of a key runs, or its key is in ready_
  std::deque<std::string> ready_;
  std::size_t free_ = 1;  // threads that will look at ready_ before they run a call
  bool ending_ = false;
  Threads helpers_;
  std::thread ended_;  // the last helper that has ended; the next one joins it
  std::thread first_;
};

}  // namespace clusterkit
