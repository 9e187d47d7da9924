// All processes of a program that SpawnPlan has started. It leads a session. Its children stay in that session also when they
// make a process group, as timeout(1) does, and when their parent has ended. Only setsid() takes a process out.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <vector>

namespace clusterkit {

// The number of a session is given to no other process while the session has a member, also one that is a zombie. Calls
// read /proc and can block for some milliseconds, so they are not for a loop.
class ProcessSession {
 public:
  explicit ProcessSession(pid_t leader = 0) : leader_(leader) {}  // right after its start

  // Returns whether a process that has not ended was there. Signal 0 only asks that. Waits for ended members that have
  // fallen to this process, but not for the leader.
  bool signal(int number) const;
  // Kills the processes that have left the session and still have a parent in it, as the command of `su -c` has.
  void killDeparted() const;

 private:
  std::vector<pid_t> members() const;

  pid_t leader_;
  std::chrono::steady_clock::time_point startedAt_ = std::chrono::steady_clock::now();
};

}  // namespace clusterkit
