// Runs the programs of script checks. Each run has its own thread and its own session, uses no shell, and
// inherits nothing. When the program ends or is cancelled, its remaining processes are killed.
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

#include "os/child_process.hpp"
#include "os/pipe.hpp"
#include "runtime/loop_mailbox.hpp"
#include "services/checks/check_result.hpp"

namespace clusterkit {

// ScriptRun is one run of a program. The run's own thread calls execute(), and any thread may call the rest.
class ScriptRun {
 public:
  // Runs the program, and returns when its processes are gone. Calls `hasResult` before that, unless the run
  // was cancelled. After a result, it waits only about a second for processes that cannot be killed.
  void execute(const CheckSpec& check, Task hasResult);
  void cancel() { cancelled_.raise(); }
  // Call this after cancel(). It waits until the run's thread has sent SIGKILL. If that has not happened by
  // `until`, it sends SIGKILL to the program's process group itself.
  void awaitKill(MonotonicTime until) const;

  // Returns nothing until the program has ended, or has failed to start.
  std::optional<CheckResult> result() const;
  std::string said() const;                   // Returns the output so far, with its secrets masked.
  pid_t process() const { return process_; }  // Returns 0 until the program has started.

 private:
  std::optional<CheckResult> runToItsEnd(const CheckSpec& check);
  void read(OwnedDescriptor& output);
  void killAll(bool outwait);

  WakeFlag cancelled_;
  std::atomic<pid_t> process_{0};
  std::unique_ptr<ChildProcess> child_;  // Only the run's own thread uses it.
  std::promise<void> signal_;
  const std::future<void> signalled_ = signal_.get_future();
  mutable std::mutex mutex_;  // This guards the members below.
  std::vector<std::string> secrets_;
  std::string said_;
  std::optional<CheckResult> result_;
};

// ScriptRuns starts runs, and tracks those that still have a process. Use and destroy it on the loop, which
// must outlive it.
class ScriptRuns {
 public:
  explicit ScriptRuns(EventLoop& loop) : mailbox_(loop) {}
  ~ScriptRuns();  // Waits up to a second until the processes of all runs have been sent SIGKILL.
  ScriptRuns(const ScriptRuns&) = delete;
  ScriptRuns& operator=(const ScriptRuns&) = delete;

  // Returns an earlier run of the same check and command that still has a process, or null.
  std::shared_ptr<const ScriptRun> unfinished(const CheckSpec& check) const;
  // Starts a run on a new thread. `hasResult` runs on the loop. Throws std::system_error if no descriptor or
  // thread is available.
  std::shared_ptr<ScriptRun> start(const CheckSpec& check, Task hasResult);

 private:
  using Key = std::vector<std::string>;
  static Key keyOf(const CheckSpec& check);

  std::map<Key, std::weak_ptr<ScriptRun>> runs_;
  LoopMailbox mailbox_;
};

}  // namespace clusterkit
