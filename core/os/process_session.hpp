// Finds and signals all processes of a program that SpawnPlan has started. The program leads a session. Its
// children stay in that session even if they create a process group, as timeout(1) does, or their parent
// exits. A descendant that calls setsid() is found through its parent. Unless it is a daemon that is spared,
// its session then belongs to the program too, even after that parent has exited.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <vector>

namespace clusterkit {

// A daemon is a descendant that has called setsid() and has no standard input other than /dev/null, together
// with its own descendants. The command of su, runuser or sudo is not a daemon, whatever its input is.
enum class Daemons { End, Spare };

// The session's ID is not reused while the session has a member, even a zombie. The calls read /proc and can
// block for some milliseconds, so do not make them on an event loop.
class ProcessSession {
 public:
  // Construct it right after the program's start. With a `leader` of 0, the calls do nothing.
  explicit ProcessSession(pid_t leader = 0, Daemons daemons = Daemons::End)
      : leader_(leader), daemons_(daemons) {}

  // Sends the signal to all members, and returns whether any of them was still running. Signal 0 only checks
  // that. It also reaps exited members that this process has adopted, but not the leader.
  bool signal(int number);
  // Makes the processes that exist now count as daemons if they leave the session, whatever their input is.
  void spareDaemons();

 private:
  std::vector<pid_t> members(pid_t session) const;
  std::vector<pid_t> runningMembers();
  void addDeparted(std::vector<pid_t>& running);

  pid_t leader_;
  Daemons daemons_;
  // Times are in clock ticks since the boot.
  std::map<pid_t, std::uint64_t> departed_;  // This has the other sessions, and the starts of their leaders.
  std::uint64_t sparedBefore_ = 0;
  std::chrono::steady_clock::time_point startedAt_ = std::chrono::steady_clock::now();
};

}  // namespace clusterkit
