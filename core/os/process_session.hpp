// Finds and signals all processes of a program that SpawnPlan has started. The program leads a session. Its
// children stay in that session even if they create a process group, as timeout(1) does, or their parent
// exits. Only setsid() takes a process out.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <vector>

namespace clusterkit {

// The session's ID is not reused while the session has a member, even a zombie. The calls read /proc and can
// block for some milliseconds, so do not make them on an event loop.
class ProcessSession {
 public:
  // Construct it right after the program's start. With a `leader` of 0, the calls do nothing.
  explicit ProcessSession(pid_t leader = 0) : leader_(leader) {}

  // Sends the signal to all members, and returns whether any of them was still running. Signal 0 only checks
  // that. It also reaps exited members that this process has adopted, but not the leader.
  bool signal(int number) const;
  // Kills the processes that have left the session but still descend from a member, such as the command of
  // `su -c`.
  void killDeparted() const;

 private:
  std::vector<pid_t> members() const;

  pid_t leader_;
  std::chrono::steady_clock::time_point startedAt_ = std::chrono::steady_clock::now();
};

}  // namespace clusterkit
