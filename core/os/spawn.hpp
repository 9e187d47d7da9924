// Starts a program: without a shell, in a session and process group of its own, with an empty signal mask and
// default signal handlers. The program inherits only the descriptors that it is given.
#pragma once

#include <spawn.h>
#include <sys/types.h>

#include <string>
#include <vector>

#include "os/owned_descriptor.hpp"

namespace clusterkit {

// SpawnPlan prepares the arguments of posix_spawn, so that spawn() needs no allocation.
class SpawnPlan {
 public:
  static constexpr int kNoInput = -1;  // In `descriptors`, this value means /dev/null.

  struct Program {
    std::string path;
    std::vector<std::string> arguments;    // The arguments do not include the program's name.
    std::vector<std::string> environment;  // The complete environment, as NAME=value.
    // These become the program's descriptors 0, 1, 2 and so on. The ends of makePipe() are safe in any
    // position.
    std::vector<int> descriptors;
    std::string directory = {};  // The working directory; empty means that of this process.
  };

  explicit SpawnPlan(Program program);  // Throws std::system_error.
  ~SpawnPlan();
  SpawnPlan(const SpawnPlan&) = delete;
  SpawnPlan& operator=(const SpawnPlan&) = delete;

  // Starts the program, and returns an errno or 0. It allocates no memory and takes no lock, so a forked
  // child may call it. The caller must wait for `process`.
  int spawn(pid_t& process) const;

 private:
  SpawnPlan();

  Program program_;
  std::vector<char*> arguments_, environment_;  // These point into `program_`.
  posix_spawn_file_actions_t actions_{};
  posix_spawnattr_t attributes_{};
};

// Returns a descriptor that becomes readable when the child exits. On failure it is not open, and errno has
// the reason.
OwnedDescriptor openPidfd(pid_t child);

// Sends the signal to a started program and all its children that have not left its process group. The
// group's ID is safe to use until its leader has been waited for.
void signalGroup(pid_t group, int signal);

}  // namespace clusterkit
