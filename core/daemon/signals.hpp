// The signals that end or reconfigure the daemon. A thread of its own takes them, so that a plugin which keeps
// the main thread does not keep the process: when an end has been asked for and does not come in time, stderr
// names the plugins that are still in a call, and the process ends: with kExitPlugin, or with 0 when it was still
// starting, which nobody needs to see finished.
#pragma once

#include <signal.h>

#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <thread>

namespace clusterkit {

class Signals {
 public:
  static constexpr int kFailed = SIGSTKFLT;  // not from outside: the node cannot go on. Linux never sends it
  static bool isEnd(int number) { return number != SIGHUP && number != SIGUSR1; }

  // Before any other thread exists: all of them inherit that these signals are not theirs. `patience`: how long
  // an end may take; a stop of a node takes 5 s at most, and started(…) more.
  explicit Signals(std::chrono::milliseconds patience = std::chrono::seconds(10));
  ~Signals();  // the daemon has ended by itself
  Signals(const Signals&) = delete;
  Signals& operator=(const Signals&) = delete;

  // The next one: SIGHUP, SIGUSR1, SIGINT, SIGTERM or kFailed.
  int next();
  bool endIsWanted();  // next() would tell so; for a long step of the start [any]
  void fail();         // [any]
  void wake();         // makes next() return SIGUSR1 [any]
  // The node runs; it may take so much longer to end. Again when that has changed. [any]
  void started(std::chrono::milliseconds more = {});
  std::chrono::milliseconds patience();

 private:
  void take();
  void insist();

  sigset_t set_;
  std::mutex mutex_;
  const std::chrono::milliseconds patience_;
  std::chrono::milliseconds more_{0};  // guarded by mutex_
  std::condition_variable changed_;
  std::deque<int> taken_;  // guarded by mutex_
  bool ended_ = false;     // guarded by mutex_
  bool started_ = false;   // guarded by mutex_
  std::thread thread_;
};

}  // namespace clusterkit
