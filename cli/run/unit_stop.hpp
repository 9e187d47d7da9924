// Recognizes the SIGTERM that a service manager such as systemd sends to every process of a unit. Forwarding
// it would deliver it twice, and many programs then skip their clean stop.
#pragma once

#include <sys/types.h>

#include <clusterkit/types.hpp>

namespace clusterkit::cli {

// Returns whether `sender` is an ancestor of this process in another session, unlike a shell. Anybody else
// who signals both the CLI and a supervisor has probably chosen them by name, and left out the command.
bool mayBeServiceManager(pid_t sender);

// Returns whether `process` has left the cgroup of this process, as with `su` or `systemd-run --scope`. A
// service manager does not signal it then. The result is false if the process has exited.
bool hasLeftUnit(pid_t process);

// UnitStop is the supervisor's side. If the supervisor gets SIGTERM from the same service manager as the CLI,
// the command gets it too. Times are those of CLOCK_BOOTTIME. It is not thread-safe.
class UnitStop {
 public:
  // `signals` is a non-blocking signalfd that reports SIGTERM. Signals that are already pending are dropped.
  explicit UnitStop(int signals);

  // Empties the signalfd.
  void readSignals();
  // Returns whether `manager` has just sent SIGTERM to this process; each signal counts once. A manager
  // begins with the main process, so the call waits up to 250 ms, but not beyond `deadline`.
  bool cameFrom(pid_t manager, MonotonicTime deadline);

 private:
  const int signals_;
  pid_t sender_ = 0;
  MonotonicTime receivedAt_{};
};

}  // namespace clusterkit::cli
