// The process between `clusterkit lock` or `clusterkit work` and a command. It adopts orphans, so it finds all processes of the
// command, and it ends them in time also when its parent is killed or stands still. Times to kill at are by
// CLOCK_BOOTTIME: a lock and a lease also run out while this machine is suspended.
#pragma once

#include <sys/types.h>

#include <clusterkit/types.hpp>
#include <string>

namespace clusterkit::cli {

struct Supervision {
  // True: the command has a session of its own and no standard input, and all that it starts is a part of it.
  // False: it shares the caller's terminal, and a daemon is no part of it: a process that has lost its parent and is in a
  // session of its own.
  bool apart = false;
  std::string whenLate;  // for standard error, when the time to kill has come
};

// One packet on a socket. The end of the socket means: kill all.
struct SupervisorOrder {
  MonotonicTime killAt;
  int signal = 0;         // for all processes of the command; 0: none
  pid_t sparedGroup = 0;  // it has got the signal already
};

// [in the supervisor] `signals`: a signalfd that tells of SIGCHLD. Ends with the exit code of the command, after the last
// of its processes.
[[noreturn]] void supervise(pid_t command, int signals, int orders, MonotonicTime killAt,
                            const Supervision& supervision) noexcept;

// As shells have it: 128 and the number of the signal that has ended a process.
int exitCodeOf(int waitStatus);
// A line on standard error, unless its reader stands still: that must not keep a command from being ended.
void sayIfHeard(const std::string& text);

}  // namespace clusterkit::cli
