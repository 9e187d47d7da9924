#include "os/spawn.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <system_error>
#include <utility>

namespace clusterkit {
namespace {

void planned(int error) {
  if (error != 0) throw std::system_error(error, std::generic_category(), "posix_spawn");
}

std::vector<char*> pointersTo(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace

SpawnPlan::SpawnPlan() {
  planned(::posix_spawn_file_actions_init(&actions_));
  planned(::posix_spawnattr_init(&attributes_));
}

// This constructor delegates, so that the destructor runs if a step throws.
SpawnPlan::SpawnPlan(Program program) : SpawnPlan() {
  program_ = std::move(program);
  program_.arguments.insert(program_.arguments.begin(), program_.path);
  arguments_ = pointersTo(program_.arguments);
  environment_ = pointersTo(program_.environment);

  int next = 0;
  for (const int given : program_.descriptors)
    planned(given == kNoInput
                ? ::posix_spawn_file_actions_addopen(&actions_, next++, "/dev/null", O_RDONLY, 0)
                : ::posix_spawn_file_actions_adddup2(&actions_, given, next++));
  planned(::posix_spawn_file_actions_addclosefrom_np(&actions_, next));
  if (!program_.directory.empty())
    planned(::posix_spawn_file_actions_addchdir_np(&actions_, program_.directory.c_str()));

  sigset_t none, all;
  sigemptyset(&none);
  sigfillset(&all);
  planned(::posix_spawnattr_setsigmask(&attributes_, &none));
  planned(::posix_spawnattr_setsigdefault(&attributes_, &all));
  planned(::posix_spawnattr_setflags(&attributes_,
                                     POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF));
}

SpawnPlan::~SpawnPlan() {
  ::posix_spawn_file_actions_destroy(&actions_);
  ::posix_spawnattr_destroy(&attributes_);
}

int SpawnPlan::spawn(pid_t& process) const {
  return ::posix_spawn(&process, program_.path.c_str(), &actions_, &attributes_, arguments_.data(),
                       environment_.data());
}

// This uses the raw system call, because the declaration in glibc 2.36 lacks C linkage.
OwnedDescriptor openPidfd(pid_t child) {
  return OwnedDescriptor(static_cast<int>(::syscall(SYS_pidfd_open, child, 0)));
}

void signalGroup(pid_t group, int signal) { ::kill(-group, signal); }

}  // namespace clusterkit
