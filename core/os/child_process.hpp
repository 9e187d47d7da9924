// Runs the program of a hook or a health check, and ends the processes that it starts.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <memory>
#include <optional>

#include "os/exit_status.hpp"
#include "os/process_session.hpp"
#include "os/spawn.hpp"
#include "os/supervisor.hpp"

namespace clusterkit {

// ChildProcess is one run of a program. It also works in an application that ignores SIGCHLD or reaps all
// children. One thread at a time may use it, but no event loop, because the calls block.
class ChildProcess {
 public:
  // Starts the program. Throws std::system_error. Its code is ESRCH if another part of this process has
  // already taken the exit status, which the next run will avoid.
  explicit ChildProcess(const SpawnPlan& plan, Daemons daemons = Daemons::End);
  // If the program still runs, this kills all its processes, and waits up to two seconds for it.
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  pid_t pid() const { return pid_; }
  // Returns a descriptor that becomes readable when the program has exited.
  int endDescriptor() const { return supervisor_ ? supervisor_->descriptor() : pidfd_.get(); }
  // Returns nothing while the program runs, and otherwise reaps it. Its ID may be reused later, so end the
  // remaining processes right away.
  std::optional<ExitStatus> status();

  // Signals all processes, as ProcessSession defines them. Returns true if any was still running.
  bool signalAll(int number) { return session_.signal(number); }
  // See ProcessSession::spareDaemons().
  void spareDaemons() { session_.spareDaemons(); }

  enum class Leftovers { ProcessGroup, All };
  // Call this when status() has a value. It sends SIGTERM, and SIGKILL after `grace`. It blocks for up to
  // twice `grace`, and returns at once if no process is left.
  void endLeftovers(Leftovers which, std::chrono::milliseconds grace);

 private:
  int start(const SpawnPlan& plan);  // Returns an errno, or 0.

  pid_t pid_ = 0;
  ProcessSession session_;
  OwnedDescriptor pidfd_;  // This is open unless there is a supervisor.
  std::unique_ptr<Supervisor> supervisor_;
  std::optional<ExitStatus> status_;
};

}  // namespace clusterkit
