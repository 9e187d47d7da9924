// The runs of script checks, each on a thread of its own: without a shell, in a session of its own, with nothing inherited.
// What is left of a program's processes when it ends or is cancelled is killed.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "os/pipe.hpp"
#include "os/process_session.hpp"
#include "runtime/loop_mailbox.hpp"
#include "services/checks/check_result.hpp"

namespace clusterkit {

// [any], but for execute()
class ScriptRun {
 public:
  // Returns when no process of the run is left. Calls `hasResult` before that, unless the run was cancelled.
  void execute(const CheckSpec& check, Task hasResult);
  void cancel() { cancelled_.raise(); }
  // After cancel(). If the thread has not sent SIGKILL by then, the caller sends it to the program's group.
  void awaitKill(MonotonicTime until) const;

  std::optional<CheckResult> result() const;
  std::string said() const;                   // so far
  pid_t process() const { return process_; }  // 0: it has not started

 private:
  std::optional<CheckResult> runToItsEnd(const CheckSpec& check);
  void read(OwnedDescriptor& output);
  void killAll(bool outwait);

  WakeFlag cancelled_;
  std::atomic<pid_t> process_{0};
  ProcessSession session_;
  std::promise<void> signal_;
  const std::future<void> signalled_ = signal_.get_future();
  mutable std::mutex mutex_;  // for the two below
  std::string said_;
  std::optional<CheckResult> result_;
};

// [loop]
class ScriptRuns {
 public:
  explicit ScriptRuns(EventLoop& loop) : mailbox_(loop) {}
  ~ScriptRuns();  // waits up to a second until the processes of all runs have got SIGKILL
  ScriptRuns(const ScriptRuns&) = delete;
  ScriptRuns& operator=(const ScriptRuns&) = delete;

  // An earlier run of this check and command that still has a process; null: there is none.
  std::shared_ptr<const ScriptRun> unfinished(const CheckSpec& check) const;
  // `hasResult` runs on the loop. Throws std::system_error for want of a descriptor or a thread.
  std::shared_ptr<ScriptRun> start(const CheckSpec& check, Task hasResult);

 private:
  using Key = std::vector<std::string>;
  static Key keyOf(const CheckSpec& check);

  std::map<Key, std::weak_ptr<ScriptRun>> runs_;
  LoopMailbox mailbox_;
};

}  // namespace clusterkit
