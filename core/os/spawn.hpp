// Starts a program: without a shell, in a session and process group of its own, with an empty signal mask and
// default signal handlers. The program inherits only the descriptors that it is given.
#pragma once

#include <spawn.h>
#include <sys/types.h>

#include <string>
#include <vector>

#include "os/owned_descriptor.hpp"

namespace clusterkit {

// What posix_spawn is told.
class SpawnPlan {
 public:
  static constexpr int kNoInput = -1;  // in place of a descriptor: /dev/null

  struct Program {
    std::string path;
    std::vector<std::string> arguments;    // without the program itself
    std::vector<std::string> environment;  // NAME=value; all of it
    std::vector<int> descriptors;          // become 0, 1, 2 and so on; ends of makePipe() can go anywhere
    std::string directory = {};            // empty: that of this process
  };

  explicit SpawnPlan(Program program);  // throws std::system_error
  ~SpawnPlan();
  SpawnPlan(const SpawnPlan&) = delete;
  SpawnPlan& operator=(const SpawnPlan&) = delete;

  // Returns an errno, or 0. Takes no memory and no lock, so a forked process may call it.
  int spawn(pid_t& process) const;

 private:
  SpawnPlan();

  Program program_;
  std::vector<char*> arguments_, environment_;  // point into program_
  posix_spawn_file_actions_t actions_{};
  posix_spawnattr_t attributes_{};
};

// A descriptor that is readable once the child has ended. Not open: errno says why.
OwnedDescriptor openPidfd(pid_t child);

// To a started program and all its children, unless they have left its group. The number of the group is safe to
// use until its leader has been waited for.
void signalGroup(pid_t group, int signal);

}  // namespace clusterkit
