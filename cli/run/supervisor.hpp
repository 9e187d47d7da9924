// The process between `clusterkit lock` or `clusterkit work` and a command. It adopts orphans, so it finds
// all processes of the command, and it kills them in time even if its parent is killed or hangs. Kill times
// are those of CLOCK_BOOTTIME, because a lock or a lease also expires while this machine is suspended.
#pragma once

#include <sys/types.h>

#include <clusterkit/types.hpp>
#include <string>

#include "cli/run/process_title.hpp"

namespace clusterkit::cli {

struct Supervision {
  // If true, the command has a session of its own and no standard input, and everything that it starts
  // belongs to it. If false, it shares the caller's terminal, and a daemon does not belong to it; a daemon is
  // a process that has lost its parent and has a session of its own.
  bool apart = false;
  std::string whenLate;  // The message for standard error when the kill time is reached.
};

// One packet from the parent to the supervisor. Closing the socket orders it to kill all processes.
struct SupervisorOrder {
  MonotonicTime killAt;
  int signal = 0;         // A signal for all processes of the command; 0 means none.
  pid_t sparedGroup = 0;  // This process group has already got the signal; 0 means none.
  // The signal is dropped if this process stops the whole unit (unit_stop.hpp); 0 means none.
  pid_t manager = 0;
};

struct SupervisorChannels {
  int signals;  // A signalfd that reports SIGCHLD and SIGTERM.
  int orders;   // The socket from the parent.
  int sweeper;  // The pipe to the Sweeper.
};

// The main loop of the supervisor process, which must ignore SIGPIPE. Exits with the command's exit code,
// after the last of its processes.
[[noreturn]] void supervise(pid_t command, SupervisorChannels channels, MonotonicTime killAt,
                            const Supervision& supervision, const ProcessTitle& title) noexcept;

// Converts a wait status as shells do: a process that was killed gets 128 plus the signal's number.
int exitCodeOf(int waitStatus);
// Writes a line to standard error unless that would block, which must not delay the killing of a command.
void sayWithoutBlocking(const std::string& text);

}  // namespace clusterkit::cli
