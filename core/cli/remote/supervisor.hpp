// The process between `clusterkit lock` and its command. It adopts orphans, so it finds all processes of the command, and
// it ends them in time also when `clusterkit lock` is killed or stands still.
//
// A daemon is no part of the command: a process that has lost its parent and is in a session of its own.
#pragma once

#include <sys/types.h>

#include <clusterkit/types.hpp>

namespace clusterkit::cli {

// One packet on a socket. The end of the socket means: kill all.
struct SupervisorOrder {
  MonotonicTime killAt;
  int signal = 0;         // for all processes of the command; 0: none
  pid_t sparedGroup = 0;  // it has got the signal already
};

// [in the supervisor] `signals`: a signalfd that tells of SIGCHLD. Ends with the exit code of the command, after the last
// of its processes.
[[noreturn]] void supervise(pid_t command, int signals, int orders, MonotonicTime killAt) noexcept;

// As shells have it: 128 and the number of the signal that has ended a process.
int exitCodeOf(int waitStatus);
// For poll(), at most an hour.
int millisUntil(MonotonicTime until);

}  // namespace clusterkit::cli
